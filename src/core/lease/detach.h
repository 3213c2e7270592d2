// How long the caller may use a lease that it has just detached. The client may have given it up already, and then
// others get the lock shortly before its end.
#pragma once

#include <algorithm>
#include <chrono>

#include "core/vote/validity.h"

namespace redlock::core {

constexpr Millis validity_when_detached(Millis left) {
  return std::max(left - std::chrono::ceil<Millis>(kSignalMargin), Millis{0});
}

}  // namespace redlock::core
