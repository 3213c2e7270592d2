// Keeps checking whether the nodes accept writes, for the readiness of a client that waits for a lock. The
// guard cannot tell: it only reads.
#pragma once

#include <cstddef>
#include <functional>
#include <stop_token>

#include "redlock/options.h"

namespace redlock::admin {

// Checks each node once a second, on separate connections, until `stop` is requested. After each check, calls
// `report` with the node's position in ClientOptions::nodes. If the node cannot be checked, for example
// because it allows no further connection, `refuses` is false.
void watch_writes(const ClientOptions& options, const std::stop_token& stop,
                  const std::function<void(std::size_t node, bool refuses)>& report);

}  // namespace redlock::admin
