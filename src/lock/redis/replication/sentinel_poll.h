// Chooses the master from the answers of its Sentinels. One of them may be stale, for example after a restart
// with an old address, so the address that most of them name wins. Their config epochs would tell which is
// right, but reading those needs a permission that users have not granted.
#pragma once

#include <algorithm>
#include <cstddef>
#include <map>
#include <optional>
#include <utility>

#include "redlock/node_url.h"

namespace redlock::redis {

class SentinelPoll {
 public:
  using Address = NodeUrl::Endpoint;

  explicit SentinelPoll(std::size_t sentinels = 0) : sentinels_(sentinels) {}

  void add(std::size_t position, Address named) { answers_[position] = std::move(named); }

  // The order in the URL decides a tie of all Sentinels. If clients preferred the server that works for them,
  // they would lock on different masters. Any other tie is undecided: the missing Sentinel might reverse the
  // result when it returns, and neither master would know of the other's locks.
  [[nodiscard]] std::optional<Address> master() const {
    if (answers_.empty()) return std::nullopt;
    const auto support = [this](const Answer& one) { return votes(one.second); };
    const Answer& best = *std::ranges::max_element(answers_, {}, support);
    const bool is_tie = std::ranges::any_of(answers_, [&](const Answer& one) {
      return one.second != best.second && support(one) == support(best);
    });
    return is_tie && answers_.size() < sentinels_ ? std::nullopt : std::optional(best.second);
  }
  // Whether master() has a majority, or half of the votes including the first Sentinel's.
  [[nodiscard]] bool is_decided() const {
    if (!master()) return false;
    const bool wins_tie = answers_.contains(0) && answers_.at(0) == *master();
    return 2 * votes(*master()) + (wins_tie ? 1 : 0) > sentinels_;
  }

 private:
  using Answer = std::pair<const std::size_t, Address>;

  [[nodiscard]] std::size_t votes(const Address& one) const {
    return static_cast<std::size_t>(std::ranges::count(answers_, one, &Answer::second));
  }

  std::size_t sentinels_;
  std::map<std::size_t, Address> answers_;  // by the position in the URL
};

}  // namespace redlock::redis
