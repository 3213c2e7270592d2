// Reads the wait queue of a lock, as lock/redis/scripts/parts/queue.lua describes it.
#pragma once

#include <string_view>
#include <vector>

#include "lock/core/base/time.h"

namespace redlock::redis {

// Returns the ids of the clients whose entries are valid at the time `now` of the node's clock. `queue` is
// the value of the queue's key, and `later` that of the list of clients that did not fit into it. The results
// point into these two.
std::vector<std::string_view> waiting_clients(std::string_view queue, std::string_view later,
                                              core::Millis now);

}  // namespace redlock::redis
