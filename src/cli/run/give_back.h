// Releases a lease just before the process ends. After that, no client is left to remove keys in the
// background. So give_back() makes sure that the release reaches the nodes.
#pragma once

#include <chrono>

#include "redlock/multi_lease.h"
#include "redlock/options.h"

namespace redlock::cli {

// Releases the lease. If too few nodes answer, their connections may be dead without any error. Then this
// function releases the lease again, on new connections. `options` are those with which the lease was
// acquired. `held` is the time since then. The second release needs it to keep the lock until
// `options.min_hold` is over.
Released give_back(const ClientOptions& client, MultiLease& lease, const AcquireOptions& options,
                   std::chrono::milliseconds held);

}  // namespace redlock::cli
