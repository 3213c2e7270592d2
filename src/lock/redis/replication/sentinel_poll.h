// Chooses the master from the answers of its Sentinels. One of them may be stale, for example after a restart
// with an old address, so the address that most of them name wins. Their config epochs would tell which is
// right, but reading those needs a permission that users have not granted.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <utility>

#include "redlock/node_url.h"

namespace redlock::redis {

class SentinelPoll {
 public:
  using Address = NodeUrl::Endpoint;
  // What the client knows of the address that the previous poll chose. It decides ties. After that, the order
  // in the URL does, so that all clients choose alike.
  enum class Previous : std::uint8_t { unknown, working, failing };

  SentinelPoll() = default;
  SentinelPoll(std::size_t sentinels, Previous previous, Address address)
      : sentinels_(sentinels), previous_(previous), address_(std::move(address)) {}

  void add(std::size_t position, Address named) { answers_[position] = std::move(named); }

  [[nodiscard]] std::optional<Address> master() const {
    const auto rank = [this](const Answer& one) {
      return std::pair(votes(one.second), is_preferred(one.second));
    };
    const auto first_best = std::ranges::max_element(answers_, {}, rank);
    return answers_.empty() ? std::nullopt : std::optional(first_best->second);
  }
  [[nodiscard]] bool has_majority() const { return !answers_.empty() && votes(*master()) > sentinels_ / 2; }
  // Whether the client lacks a working master and has an address to try, so that it should not wait long for
  // further answers.
  [[nodiscard]] bool is_urgent() const {
    return previous_ != Previous::working && !answers_.empty() && is_preferred(*master());
  }

 private:
  using Answer = std::pair<const std::size_t, Address>;

  [[nodiscard]] std::size_t votes(const Address& one) const {
    return static_cast<std::size_t>(std::ranges::count(answers_, one, &Answer::second));
  }
  [[nodiscard]] bool is_preferred(const Address& one) const {
    return previous_ == Previous::unknown || (one == address_) == (previous_ == Previous::working);
  }

  std::size_t sentinels_ = 0;
  Previous previous_ = Previous::unknown;
  Address address_;
  std::map<std::size_t, Address> answers_;  // by the position in the URL
};

}  // namespace redlock::redis
