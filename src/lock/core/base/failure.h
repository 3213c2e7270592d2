// Builds the errors that come from the client itself, without answers of nodes.
#pragma once

#include <string>
#include <string_view>
#include <utility>

#include "redlock/error.h"
#include "redlock/result.h"

namespace redlock::core {

inline Error error(ErrorCode code, std::string detail = {}) {
  return {code, std::move(detail), {}, {}};
}

// The same as the result of a call.
inline unexpected<Error> failure(ErrorCode code, std::string detail = {}) {
  return unexpected<Error>(error(code, std::move(detail)));
}

// Names the lock in an error, unless the error already names one.
inline Error about(std::string_view lock, Error&& error) {
  if (error.lock.empty()) error.lock = lock;
  return std::move(error);
}

}  // namespace redlock::core
