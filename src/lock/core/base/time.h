// Represents time as a pair of readings, one from each of the holder's two clocks. The core never reads a
// clock: its caller passes the time with every event. A real client reads CLOCK_BOOTTIME, which continues
// while the machine is suspended, and CLOCK_MONOTONIC_RAW, whose speed is never adjusted. A simulator invents
// both values. A deadline has passed as soon as *either* clock has reached it (rule S2 in
// docs/internals/protocol.md).
#pragma once

#include <algorithm>
#include <chrono>
#include <compare>

namespace redlock::core {

using Micros = std::chrono::microseconds;
using Millis = std::chrono::milliseconds;

struct Instant {
  Micros boot{0};
  Micros raw{0};

  friend constexpr bool operator==(const Instant&, const Instant&) = default;
  friend constexpr Instant operator+(Instant at, Micros d) { return {at.boot + d, at.raw + d}; }
  friend constexpr Instant operator-(Instant at, Micros d) { return {at.boot - d, at.raw - d}; }
};

// The time until `end`. Negative once either clock has passed it.
constexpr Micros remaining(Instant end, Instant now) {
  return std::min(end.boot - now.boot, end.raw - now.raw);
}
constexpr bool passed(Instant end, Instant now) {
  return remaining(end, now) <= Micros{0};
}
// The time since `since`, by the clock that shows more.
constexpr Micros elapsed(Instant since, Instant now) {
  return std::max(now.boot - since.boot, now.raw - since.raw);
}
// How long the machine was suspended between the two instants. CLOCK_BOOTTIME counts that time, and the other
// clock does not.
constexpr Micros suspended(Instant since, Instant now) {
  return (now.boot - since.boot) - (now.raw - since.raw);
}
// Returns `a` or `b`, whichever ends later. It never combines one clock of `a` with the other clock of `b`.
// Such a mixture could still be valid when both `a` and `b` are over.
constexpr Instant later(Instant a, Instant b, Instant now) {
  return remaining(b, now) > remaining(a, now) ? b : a;
}
constexpr Instant sooner(Instant a, Instant b, Instant now) {
  return remaining(b, now) < remaining(a, now) ? b : a;
}
// Returns an end that is over as soon as `a` or `b` is over by either clock. For each clock it takes the
// earlier reading. Returning just `a` or `b` would not be safe, because the two clocks may diverge later.
constexpr Instant within_both(Instant a, Instant b) {
  return {std::min(a.boot, b.boot), std::min(a.raw, b.raw)};
}

}  // namespace redlock::core
