// Whether requests that were not sent yet can be dropped when a client ends.
#pragma once

#include <span>

#include "lock/core/messages/request.h"

namespace redlock::core {

// Returns true if these requests to one node cancel each other out: for each token, the first request asks
// for the lock or a queue entry, and the last one gives that up. A removal without such a first request is
// needed, since the node may already have a key with that token.
bool is_needless(std::span<const Request* const> requests);

}  // namespace redlock::core
