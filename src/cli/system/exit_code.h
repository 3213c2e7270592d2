// The exit codes of the CLI. Scripts rely on them. They follow sysexits.h where it has a fitting code,
// and avoid 126 to 165, which shells use. docs/reference/errors.md and the manual list them, too.
#pragma once

#include "redlock/error.h"

namespace redlock::cli {

enum class Exit : int {
  ok = 0,
  already_gone = 1,     // release, break: nobody held the lock
  not_held = 1,         // inspect --held
  warnings = 1,         // doctor: the worst finding is a warning
  errors = 2,           // doctor: the worst finding is an error
  usage = 64,           // the command line is wrong
  data_error = 65,      // the key has another application's data; inspect: found a problem; init: refused
  no_quorum = 69,       // no majority answered in time, or nodes still settle
  internal = 70,        // the CLI could not do its work
  held = 75,            // somebody else holds the lock
  lost = 76,            // the lease ended before the work did
  denied = 77,          // authentication or permission
  not_executable = 126  // as in shells: the command was found but cannot be started
};
inline constexpr int kNotFound = 127;  // as in shells: there is no such command
// As in shells, the exit code for a command that ended by signal N is 128 + N.
inline constexpr int kSignalBase = 128;

constexpr int number(Exit code) {
  return static_cast<int>(code);
}

// Returns the exit code for an error of the library. For `cancelled` only the caller knows the code: 128 +
// the number of the signal. The switch has no default, so that the compiler warns if a new error code is
// missing.
constexpr Exit exit_code(ErrorCode code) {
  switch (code) {
    case ErrorCode::invalid:
      return Exit::usage;
    case ErrorCode::contended:
      return Exit::held;
    case ErrorCode::settling:
    case ErrorCode::too_slow:
    case ErrorCode::no_quorum:
      return Exit::no_quorum;
    case ErrorCode::denied:
      return Exit::denied;
    case ErrorCode::lost:
      return Exit::lost;
    case ErrorCode::cancelled:
    case ErrorCode::overloaded:
    case ErrorCode::closed:
    case ErrorCode::wrong_thread:
      return Exit::internal;
  }
  return Exit::internal;
}

}  // namespace redlock::cli
