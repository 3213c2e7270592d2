// Converts durations between two clocks, which may differ in speed by 1 % (core::drift()).
#pragma once

#include <chrono>

#include "lock/core/vote/validity.h"

namespace redlock::keeper {

// The least that another clock advances while one advances by `time`, which may be negative.
template <class Duration>
constexpr Duration without_drift(Duration time) {
  const core::Micros exact = time;
  return std::chrono::floor<Duration>(exact - std::chrono::abs(exact) / 100);
}

// What to add to a TTL, so that the key lasts for `ttl` by any clock, despite rounding.
constexpr core::Millis drift_allowance(core::Millis ttl) {
  return ttl / 99 + core::Millis{3};
}

inline constexpr core::Millis kSampleTtl{3'600'000};
static_assert(drift_allowance(kSampleTtl) >= core::drift(kSampleTtl + drift_allowance(kSampleTtl)));
static_assert(kSampleTtl - without_drift(kSampleTtl) == core::drift(kSampleTtl) - core::drift({}));

}  // namespace redlock::keeper
