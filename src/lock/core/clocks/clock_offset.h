// Tracks the difference between two clocks as an interval that must contain it. Passing time widens the
// interval by the allowed drift, and each sample narrows it. A sample outside the interval shows that one of
// the clocks misbehaved.
//
// It would not be enough to compare each sample only with the one before. A clock could then be changed
// unnoticed in many steps, each smaller than the uncertainty of one round trip.
#pragma once

#include <algorithm>
#include <cstdint>

#include "lock/core/base/time.h"

namespace redlock::core {

// How a clock has moved relative to another.
enum class Skew : std::int8_t { behind = -1, none = 0, ahead = 1 };

struct TimeRange {
  Micros low{0};
  Micros high{0};

  [[nodiscard]] constexpr Skew skew_from(TimeRange expected) const {
    if (low > expected.high) return Skew::ahead;
    return high < expected.low ? Skew::behind : Skew::none;
  }
  friend constexpr TimeRange operator+(TimeRange a, TimeRange b) { return {a.low + b.low, a.high + b.high}; }
  friend constexpr bool operator==(const TimeRange&, const TimeRange&) = default;
};

class ClockOffset {
 public:
  [[nodiscard]] constexpr bool known() const { return known_; }
  [[nodiscard]] constexpr Micros lowest() const { return range_.low; }

  // `drift` is how much the offset may have changed since the last call of add().
  [[nodiscard]] constexpr Skew compare(TimeRange sample, TimeRange drift) const {
    return known_ ? sample.skew_from(range_ + drift) : Skew::none;
  }
  // Narrows the interval. If the sample contradicts it, starts over from the sample.
  constexpr Skew add(TimeRange sample, TimeRange drift) {
    const Skew skew = compare(sample, drift);
    const TimeRange expected = range_ + drift;
    range_ = sample;
    if (known_ && skew == Skew::none)
      range_ = {std::max(sample.low, expected.low), std::min(sample.high, expected.high)};
    known_ = true;
    return skew;
  }
  constexpr void allow_gain(Micros gain) {
    if (known_) range_.high += gain;
  }

  template <class V>
  constexpr void visit(V&& v) {
    v(known_);
    if (!known_) return;
    v(range_.low);
    v(range_.high);
  }
  friend constexpr bool operator==(const ClockOffset&, const ClockOffset&) = default;

 private:
  bool known_ = false;
  TimeRange range_;
};

}  // namespace redlock::core
