// Extends and releases the locks of a ticket without a lease of client::Client, which would remove their keys
// after a loss. That is for shares and for several locks, which have no record.
#pragma once

#include <functional>
#include <vector>

#include "agent/keeper/locks/ticket.h"
#include "agent/keeper/nodes/nodes.h"

namespace redlock::keeper {

// The outcome is `made` if all locks were extended, and not `made` if any of them is lost.
void extend_by_token(Nodes& nodes, const std::vector<LockName>& names, const Ticket& ticket, Millis ttl,
                     Made done);
// The result is `released` only if it is for all locks.
void release_by_token(Nodes& nodes, const std::vector<LockName>& names, const Ticket& ticket,
                      std::function<void(Released)> done);

}  // namespace redlock::keeper
