// The TTL of a call. make_request() chooses one if the caller has not, so the default applies here only to
// options that have not passed through it.
#pragma once

#include "lock/core/base/time.h"
#include "redlock/options.h"

namespace redlock::core {

inline Millis ttl_of(const AcquireOptions& options) {
  return options.ttl.value_or(AcquireOptions::kDefaultTtl);
}

}  // namespace redlock::core
