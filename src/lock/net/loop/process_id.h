// The id of this process. Every call of the library checks it, several times per lock: after a fork, the
// child must not touch connections and locks that its parent still uses.
#pragma once

#include <sys/types.h>

namespace redlock::net {

// Returns the same as getpid(), but without a system call: the id is cached in memory that the kernel clears
// in every child.
pid_t process_id() noexcept;

}  // namespace redlock::net
