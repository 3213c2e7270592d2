// Converts the arguments of the public API to the core's `Sharing`: who may hold the lock at the same time.
#pragma once

#include <optional>
#include <string>

#include "lock/core/base/share.h"
#include "redlock/error.h"
#include "redlock/result.h"

namespace redlock::core {

// `permits` is the number of permits, if the caller wants one of them. Returns the error `invalid` if it is
// out of range.
inline expected<Sharing, Error> sharing_of(bool shared, std::optional<int> permits) {
  if (shared) return Sharing::readers;
  if (!permits) return Sharing::exclusive;
  if (*permits >= 1 && *permits <= kMaxPermits) return core::permits(*permits);
  return unexpected<Error>(Error{ErrorCode::invalid,
                                 "the number of permits is " + std::to_string(*permits) +
                                     ", but it must be between 1 and " + std::to_string(kMaxPermits),
                                 {},
                                 {}});
}

}  // namespace redlock::core
