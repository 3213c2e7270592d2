// Throws an Error as a std::system_error. The mutexes need this, since lock() has no return value for the
// error.
#pragma once

#include <system_error>

#include "redlock/error.h"

namespace redlock::detail {

[[noreturn]] inline void raise(const Error& error) {
  throw std::system_error(make_error_code(error.code), error.message());
}

}  // namespace redlock::detail
