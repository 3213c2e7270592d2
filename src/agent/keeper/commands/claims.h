// Remembers which connection has acquired a lock, so that this one may overwrite it with a plain SET even if
// that reduces its TTL.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <unordered_map>
#include <utility>

#include "agent/keeper/state/key_state.h"

namespace redlock::keeper {

class Claims {
 public:
  // Most claims just expire, so they are forgotten after between one and two times as many newer ones.
  static constexpr std::size_t kMinRemembered = 100'000;

  // Call this for each change that was made. `token` is that of the lock.
  void on_made(std::uint64_t client, const Change& change, Token token) {
    if (change.kind == Change::Kind::release) {
      newer_.erase(token.low);
      older_.erase(token.low);
      return;
    }
    const bool claims =
        change.kind == Change::Kind::take ? !change.is_unconditional : has(client, token, change.before);
    if (client == 0 || !claims) return;
    if (newer_.size() == kMinRemembered) older_ = std::exchange(newer_, {});
    newer_[token.low] = {client, std::hash<std::string>()(change.value)};
  }

  // The value must be the client's as well, since another client may have taken the lock over by changing it.
  [[nodiscard]] bool has(std::uint64_t client, Token token, const std::string& value) const {
    for (const auto* claims : {&newer_, &older_})
      if (const auto found = claims->find(token.low); found != claims->end())
        return found->second == Claim{client, std::hash<std::string>()(value)};
    return false;
  }

 private:
  using Claim = std::pair<std::uint64_t, std::size_t>;  // the client, and the hash of its value

  std::unordered_map<std::uint64_t, Claim> newer_;
  std::unordered_map<std::uint64_t, Claim> older_;
};

}  // namespace redlock::keeper
