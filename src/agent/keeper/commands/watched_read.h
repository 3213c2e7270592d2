// Continues a read after WATCH that has failed. StackExchange.Redis sends no extension or release unless this
// read returns its value, and does not try again. So the read accepts a lock that settling nodes store, and
// waits for nodes that are down or hang, as the client would wait for one Redis.
#pragma once

#include <string>

#include "agent/keeper/nodes/nodes.h"

namespace redlock::keeper {

// Below that client's default timeout.
inline constexpr Millis kMaxWatchedRead{4000};

// `done` gets `error` or a later one if the nodes do not show a holder until the deadline.
void continue_watched_read(Nodes& nodes, Store& store, const std::string& name, const std::string& error,
                           Instant deadline, const Looked& done);

}  // namespace redlock::keeper
