// Interprets the values of AcquireOptions that are not meant literally. Each public API does this before it validates
// a call.
#pragma once

#include <algorithm>
#include <chrono>

#include "redlock/options.h"

namespace redlock::core {

inline void adapt_options(AcquireOptions& options, const ClientOptions& client) {
  // An explicit 10 s looks like the default. Without the watchdog, the caller may rely on it, so it stays an error.
  if (options.ttl == AcquireOptions::kDefaultTtl && options.watchdog)
    options.ttl = std::min(options.ttl, client.max_ttl);
  constexpr std::chrono::years kUnlimited{100};  // also covers nanoseconds::max(), which is 292 years
  if (options.wait >= kUnlimited) options.wait.reset();
  if (options.max_hold >= kUnlimited) options.max_hold.reset();
}

}  // namespace redlock::core
