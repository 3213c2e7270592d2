// What the command of `redlock run` learns about its locks, and what it must not see.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "cli/acquire/outer_locks.h"

namespace redlock::cli {

// Returns the environment for the command of `run`, as NAME=value:
// - REDLOCK_PASSWORD is left out. So are REDLOCK_NODES and REDLOCK_ALSO if a URL in them has a password.
//   Otherwise REDLOCK_NODES stays, so that `redlock extend` works inside the command.
// - REDLOCK_NAME and REDLOCK_TOKEN describe the first of `locks`.
// - REDLOCK_OUTER lists the other `locks`, and those that an outer `redlock run` holds.
// - REDLOCK_FENCE is set if the lease has a fencing token.
std::vector<std::string> command_environment(const char* const* environment,
                                             const std::vector<OuterLock>& locks,
                                             std::optional<std::uint64_t> fence = {});

}  // namespace redlock::cli
