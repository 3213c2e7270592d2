// Counts how often a call for several locks is overtaken (rule L6 of docs/internals/protocol.md). A call
// overtakes another one if it began later, wants at least one of the same locks, and is granted first.
//
// Calls for several locks have no common queue. So a call may be overtaken now and then, but not more often
// than there are callers that compete with it. That counts from the moment it leaves its client's lobby.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "tests/support/verify/history.h"

namespace redlock::verify {

class Crossings {
 public:
  using Id = std::uint64_t;

  Id waits(const std::vector<std::string>& names, TrueTime at, std::function<bool()> is_in_lobby = nullptr);
  void gives_up(Id call) { waiting_.erase(call); }
  void granted(Id call, TrueTime at);

  // Reports the calls that were overtaken more than `limit` times, and those that still wait.
  [[nodiscard]] std::vector<std::string> violations(std::size_t limit) const;
  // The most times that one call was overtaken.
  [[nodiscard]] std::size_t max_overtaken() const { return max_overtaken_; }
  // The longest time from a call to its grant.
  [[nodiscard]] TrueTime longest_wait() const { return longest_wait_; }

 private:
  struct Waiting {
    std::vector<std::string> names;
    TrueTime began{0};
    std::size_t overtaken = 0;
    std::function<bool()> is_in_lobby;
  };
  [[nodiscard]] static std::string describe(const Waiting& call);

  std::map<Id, Waiting> waiting_;  // the calls that wait, oldest first
  std::vector<Waiting> served_;    // the granted calls that had been overtaken
  Id next_ = 1;
  std::size_t max_overtaken_ = 0;
  TrueTime longest_wait_{0};
};

}  // namespace redlock::verify
