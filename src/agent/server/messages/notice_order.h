// Merges the copies of other agents' notices, which arrive through every node, into one ordered stream per
// sender.
//
// Each node forwards a sender's notices in order, but it misses those sent while either agent is not
// connected to it. So a fast node that has just connected can deliver notice 9 while 5 to 8 are still on
// their way through slower ones. Notice 9 is then held back until the gap is filled. A sender's stream starts
// at the first notice that arrives.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <unordered_map>
#include <utility>

#include "lock/core/base/time.h"

namespace redlock::agent {

struct Notice {
  char kind = 0;
  std::string name;
  std::string text;
};

class NoticeOrder {
 public:
  // Beyond either limit, the missing notices count as lost.
  static constexpr core::Millis kMaxDelay{1000};
  static constexpr std::size_t kMaxHeld = 4096;

  explicit NoticeOrder(std::function<void(const Notice&)> deliver) : deliver_(std::move(deliver)) {}

  void add(std::uint64_t sender, std::uint64_t number, Notice notice, core::Instant now);
  // Delivers the notices that have waited for kMaxDelay. Returns when to call it again, if any are still
  // held.
  std::optional<core::Instant> expire(core::Instant now);
  [[nodiscard]] bool is_waiting() const { return !held_.empty(); }

 private:
  struct Held {
    Notice notice;
    core::Instant deadline;
  };

  // Delivers the sender's held notices up to `number`, and those that follow without a gap.
  void deliver_through(std::uint64_t sender, std::uint64_t number);

  std::function<void(const Notice&)> deliver_;
  std::unordered_map<std::uint64_t, std::uint64_t> delivered_;    // the latest number, by sender
  std::map<std::pair<std::uint64_t, std::uint64_t>, Held> held_;  // by sender and number
};

}  // namespace redlock::agent
