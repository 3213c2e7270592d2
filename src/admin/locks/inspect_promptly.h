// Finds out why a lock was refused, for the CLI.
#pragma once

#include <vector>

#include "redlock/admin.h"

namespace redlock::admin {

// Like inspect(), but does not wait for a silent minority, just as a call for the lock does not. It
// does not verify the nodes either, so only the verdict `held` is reliable.
expected<std::vector<Inspection>, Error> inspect_promptly(const ClientOptions& options,
                                                          const std::vector<LockName>& names);

}  // namespace redlock::admin
