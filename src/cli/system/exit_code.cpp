// Chooses the exit code for an error of the library. The switch has no default, so that the compiler warns if
// a new error code is missing.
#include "cli/system/exit_code.h"

namespace redlock::cli {

Exit exit_code(ErrorCode code) {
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
