// The pause is uniformly random below an upper limit that doubles ("full jitter", Brooker, "Exponential
// Backoff and Jitter", 2015).
#include "lock/core/acquire/backoff.h"

#include <algorithm>

namespace redlock::core {
namespace {

// Limits of the pause if another client holds the lock. Critical sections are often short, so the first pause
// is a few round trips. With the largest limit, 250 ms, a client makes about eight attempts a second.
constexpr Micros kContendedFirst{4000};
constexpr Micros kContendedMost{250000};
// Limits of the pause if nodes fail. They do not recover within milliseconds, and more load would not help
// them.
constexpr Micros kFailingFirst{20000};
constexpr Micros kFailingMost{1000000};
// The shortest pause: about one round trip on a fast network.
constexpr Micros kMin{500};

}  // namespace

Micros Backoff::next(ErrorCode why, Millis time_left, std::uint64_t jitter) {
  const bool contended = why == ErrorCode::contended;
  const Micros first = contended ? kContendedFirst : kFailingFirst;
  const Micros most = contended ? kContendedMost : kFailingMost;
  const int doublings = std::min<int>(failures_, 10);
  const Micros ceiling = std::min(most, first * (std::int64_t{1} << doublings));
  if (failures_ < UINT8_MAX) ++failures_;

  const auto below = [&](Micros bound) {
    return Micros{static_cast<std::int64_t>(jitter % static_cast<std::uint64_t>(bound.count() + 1))};
  };
  Micros wait = std::max(kMin, below(ceiling));
  if (contended && time_left >= Millis{0})
    wait = std::min(wait, Micros{time_left} + kMin + below(kContendedFirst));
  return wait;
}

}  // namespace redlock::core
