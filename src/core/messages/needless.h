// Whether requests that were not sent yet can be dropped when a client ends.
#pragma once

#include <span>

#include "core/messages/request.h"

namespace redlock::core {

// Returns whether these requests would leave the node as it is, if it executed all of them: each has a token that
// one of them brings to the node, and a later one removes. A request that only removes a token is needed, since the
// node may have a key with that token.
bool is_needless(std::span<const Request* const> requests);

}  // namespace redlock::core
