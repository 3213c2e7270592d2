// Decides which requests to a node are sent as one command. It is specified in docs/internals/protocol.md,
// "Release".
//
// A batch consists of consecutive requests of one write, so nothing is delayed or reordered. The node
// executes it as if the requests had arrived one by one, all with the fencing proposal of the first.
#pragma once

#include <cstddef>
#include <variant>

#include "lock/core/messages/request.h"

namespace redlock::core {

// Limits how long one script can block the node.
inline constexpr std::size_t kMaxBatch = 64;

// Returns the request if it releases an exclusive lease of this client, otherwise null. Such requests differ
// only in key, token and proposal, and usually find nobody waiting.
inline const RemoveRequest* batchable(const Request& request) {
  const auto* release = std::get_if<RemoveRequest>(&request);
  const bool ends_own_lease =
      release != nullptr && release->hand_over == HandOver::ours_or_free && release->waiter != kNobody;
  return ends_own_lease ? release : nullptr;
}

}  // namespace redlock::core
