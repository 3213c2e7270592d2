// Reports a mistake in the command line or the settings. Only the first one is shown, so checking ends there:
// cli.cpp catches the exception, prints it and exits with 64. Throw it only while a command is being
// prepared.
#pragma once

#include <stdexcept>
#include <string>
#include <utility>

#include "redlock/result.h"

namespace redlock::cli {

struct UsageError : std::runtime_error {
  using std::runtime_error::runtime_error;
};

// `message` is one line that says what is wrong and what to write instead.
[[noreturn]] inline void reject(const std::string& message) {
  throw UsageError(message);
}

// Returns the value, or rejects it with `prefix` and its error.
template <class T>
T or_reject(expected<T, std::string> value, const std::string& prefix = {}) {
  if (!value) reject(prefix + value.error());
  return std::move(*value);
}

}  // namespace redlock::cli
