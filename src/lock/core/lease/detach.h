// Computes how long the caller may rely on a lease that it has just detached, if `left` of its validity
// remains. The client gives a lease up kSignalMargin before its end, and may be doing so at this moment.
// Others can then get the lock, so the margin is subtracted.
#pragma once

#include <algorithm>
#include <chrono>

#include "lock/core/vote/validity.h"

namespace redlock::core {

constexpr Millis validity_when_detached(Millis left) {
  return std::max(left - std::chrono::ceil<Millis>(kSignalMargin), Millis{0});
}

}  // namespace redlock::core
