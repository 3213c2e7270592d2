// Chooses the master from the answers of its Sentinels. One of them may be stale, for example after a restart
// with an old address, so the address that most of them name wins. Their config epochs would tell which is
// right, but reading those needs a permission that users have not granted.
#pragma once

#include <algorithm>
#include <cstddef>
#include <optional>
#include <utility>
#include <vector>

#include "redlock/node_url.h"

namespace redlock::redis {

class SentinelPoll {
 public:
  using Address = NodeUrl::Endpoint;
  // What the client knows of the address that the previous poll chose. It decides ties.
  enum class Previous : unsigned char { unknown, connected, unreachable };

  SentinelPoll() = default;
  SentinelPoll(std::size_t sentinels, Previous previous, Address address)
      : sentinels_(sentinels), previous_(previous), address_(std::move(address)) {}

  void add(Address named) { answers_.push_back(std::move(named)); }

  [[nodiscard]] std::optional<Address> master() const {
    const auto rank = [this](const Address& one) { return std::pair(votes(one), is_preferred(one)); };
    return answers_.empty() ? std::nullopt : std::optional(std::ranges::max(answers_, {}, rank));
  }
  [[nodiscard]] bool has_majority() const { return !answers_.empty() && votes(*master()) > sentinels_ / 2; }
  // Whether the client lacks a connection and has an address to try, so that it should not wait long for
  // further answers.
  [[nodiscard]] bool is_urgent() const {
    return previous_ != Previous::connected && !answers_.empty() && is_preferred(*master());
  }

 private:
  [[nodiscard]] std::size_t votes(const Address& one) const {
    return static_cast<std::size_t>(std::ranges::count(answers_, one));
  }
  [[nodiscard]] bool is_preferred(const Address& one) const {
    return previous_ == Previous::unknown || (one == address_) == (previous_ == Previous::connected);
  }

  std::size_t sentinels_ = 0;
  Previous previous_ = Previous::unknown;
  Address address_;
  std::vector<Address> answers_;
};

}  // namespace redlock::redis
