// Finds locks that an outer `redlock run` holds, if its command started this process. The outer one
// releases such a lock only after this process has ended, so a wait for it would never end.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "cli/output/output.h"
#include "redlock/name.h"
#include "redlock/options.h"

namespace redlock::cli {

struct OuterLock {
  std::string name;
  std::string token;
};

// Reads the locks from the environment: REDLOCK_NAME and REDLOCK_TOKEN are the innermost lock, REDLOCK_OUTER
// lists the others.
std::vector<OuterLock> outer_locks();
// Returns the value of REDLOCK_OUTER for the command that this process starts; empty if `locks` is empty. The
// last `own` of `locks` are held by this process, the others by outer `redlock run` processes. Of those
// others, only the 16 innermost are listed.
std::string format_outer(const std::vector<OuterLock>& locks, std::size_t own = 0);

// Returns a failure if an outer `redlock run` holds this lock. Asks the nodes whether it still does. The
// environment alone proves nothing: a background process keeps it after its command has ended.
std::optional<Failure> refuse_outer(const ClientOptions& client, const LockName& name);

}  // namespace redlock::cli
