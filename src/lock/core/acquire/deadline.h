// When a call stops waiting for its lock (rule L2 in docs/internals/protocol.md). The client and the
// simulated nodes of redlock::testing both use it, so it is inline.
#pragma once

#include <algorithm>
#include <optional>
#include <utility>

#include "lock/core/base/time.h"
#include "lock/core/base/ttl.h"
#include "lock/core/vote/stall.h"
#include "redlock/options.h"

namespace redlock::core {

// How long a try waits for nodes that are late.
inline Micros try_timeout(const AcquireOptions& options) {
  const Micros longest = stall_timeout(ttl_of(options), options.min_validity);
  return options.try_timeout ? std::min<Micros>(*options.try_timeout, longest) : longest;
}

class Deadline {
 public:
  // No deadline.
  constexpr Deadline() = default;
  // A *patient* call waits for other holders without limit, but not for nodes that fail. It gets a new
  // deadline whenever one passes, and ends only if the nodes fail at two in a row.
  constexpr Deadline(Instant began, Micros timeout, bool is_patient = false)
      : at_(began + timeout), timeout_(timeout), is_patient_(is_patient) {}

  [[nodiscard]] constexpr std::optional<Instant> at() const { return at_; }
  [[nodiscard]] constexpr Micros timeout() const { return timeout_; }
  [[nodiscard]] constexpr bool has_passed(Instant now) const { return at_ && passed(*at_, now); }
  // Whether the call has at least the default of MutexOptions::patience, which covers two deadlines.
  [[nodiscard]] constexpr bool has_default_timeout() const { return is_patient_ && timeout_ >= Millis{5000}; }
  // Whether the call waits for at least `time` longer, unless the nodes fail.
  [[nodiscard]] constexpr bool leaves(Micros time, Instant now) const {
    return !at_ || is_patient_ || remaining(*at_, now) >= time;
  }

  // Call this once the deadline has passed. Returns false if the call goes on, with a new deadline.
  [[nodiscard]] constexpr bool ends_call(bool nodes_fail, Instant now) {
    const bool failed_before = std::exchange(nodes_failed_, nodes_fail);
    if (!is_patient_ || (nodes_fail && failed_before)) return true;
    at_ = now + timeout_;
    return false;
  }

 private:
  std::optional<Instant> at_;
  Micros timeout_{0};
  bool is_patient_ = false;
  bool nodes_failed_ = false;  // at the previous deadline
};

}  // namespace redlock::core
