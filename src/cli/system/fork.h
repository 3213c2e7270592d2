// Forks a child that only makes system calls.
#pragma once

#include <unistd.h>

namespace redlock::cli {

// fork() waits for look-ups and for statements of SQLite, so that the child can use the library. A node that hangs would
// then delay the command.
inline pid_t fork_at_once() {
#ifdef REDLOCK_HAS_PLAIN_FORK
  return ::_Fork();
#else
  return ::fork();
#endif
}

}  // namespace redlock::cli
