// Decides whether the only node's clock has fallen behind by so little that nothing needs to happen, as after
// a correction by NTP (docs/internals/protocol.md, "Clocks").
//
// A clock that falls behind only prolongs keys and quarantines. If ours is fast instead, our leases end
// early, but so do our waits for a former master. These waits must therefore last sum() longer.
#pragma once

#include <algorithm>

#include "lock/core/clocks/clock_offset.h"

namespace redlock::core {

class ClockLoss {
 public:
  ClockLoss() = default;
  // Losses add up until there has been none for `window`.
  ClockLoss(Micros limit, Micros window) : limit_(limit), window_(window) {}

  // Call this with each sample, before `offset` gets it. Returns true if it shows a loss that is tolerated.
  bool tolerates(const ClockOffset& offset, TimeRange sample, TimeRange drift, Instant now) {
    if (limit_ == Micros{0}) return false;
    const bool adds_up = !passed(until_, now);
    lowest_ = (adds_up ? std::max(lowest_, offset.lowest()) : offset.lowest()) + drift.low;
    if (offset.compare(sample, drift) != Skew::behind) return false;
    sum_ = lowest_ - sample.high;
    until_ = now + window_;
    return sum_ <= limit_;
  }
  // What the clock has recently lost beyond the allowed drift.
  [[nodiscard]] Micros sum(Instant now) const { return passed(until_, now) ? Micros{0} : sum_; }

  friend bool operator==(const ClockLoss&, const ClockLoss&) = default;

 private:
  Micros limit_{0};
  Micros window_{0};
  Micros lowest_{0};  // the offset that the allowed drift alone could have reached
  Micros sum_{0};
  Instant until_;
};

}  // namespace redlock::core
