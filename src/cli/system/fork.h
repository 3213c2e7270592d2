// Forks a child that only makes system calls.
#pragma once

#include <unistd.h>

namespace redlock::cli {

// Uses _Fork() if available, which skips the pthread_atfork() handlers. The library's handlers wait for
// running DNS lookups and SQLite statements, so that a child can use the library. These children do not use
// it, and a node that hangs must not delay the command.
inline pid_t fork_at_once() {
#ifdef REDLOCK_HAS_PLAIN_FORK
  return ::_Fork();
#else
  return ::fork();
#endif
}

}  // namespace redlock::cli
