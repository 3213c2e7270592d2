// Keeps asking the nodes for trial votes, for the readiness of a client that waits for a lock. That client's
// guard cannot tell whether it would get one: it only reads.
#pragma once

#include <cstddef>
#include <functional>
#include <stop_token>

#include "redlock/options.h"

namespace redlock::admin {

// Tries each node once a second, on separate connections, until `stop` is requested. Calls `report` with the
// node's position in ClientOptions::nodes whenever it has a result. If the node cannot be tried, for example
// because it allows no further connection, `refuses` is false.
void watch_votes(const ClientOptions& options, const std::stop_token& stop,
                 const std::function<void(std::size_t node, bool refuses)>& report);

}  // namespace redlock::admin
