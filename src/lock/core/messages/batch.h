// Decides which requests to a node are sent as one command. It is specified in docs/internals/protocol.md,
// "Batches".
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

inline bool is_batchable(const Request& request) {
  // Without fencing, an attempt needs no script.
  if (const auto* acquire = std::get_if<AcquireRequest>(&request))
    return acquire->proposal != kNoFencing && !acquire->want_time_left;
  if (const auto* extend = std::get_if<ExtendRequest>(&request)) return extend->share == Share::whole;
  if (std::holds_alternative<JoinRequest>(request)) return true;
  // A release that may hand the lock to this client can have a message in its reply. A batch has room for
  // one.
  const auto* remove = std::get_if<RemoveRequest>(&request);
  return remove != nullptr &&
         (remove->waiter != kNobody || remove->hand_over == HandOver::not_queued || remove->has_share);
}

// Whether all requests of the batch that begins with `first` must be for the same lock. They then share one
// read of its list of holders.
inline bool is_batch_of_shares(const Request& first) {
  const auto* remove = std::get_if<RemoveRequest>(&first);
  return remove != nullptr ? remove->has_share && remove->hand_over != HandOver::not_queued
                           : std::holds_alternative<JoinRequest>(first);
}

// Whether `next` can join the batch that begins with `first`. It may differ in its key and its tokens.
inline bool continues_batch(const Request& first, const Request& next) {
  if (first.index() != next.index()) return false;
  if (const auto* acquire = std::get_if<AcquireRequest>(&first)) {
    AcquireRequest other = std::get<AcquireRequest>(next);
    other.token = acquire->token;
    return other == *acquire;
  }
  if (const auto* extend = std::get_if<ExtendRequest>(&first)) {
    ExtendRequest other = std::get<ExtendRequest>(next);
    other.token = extend->token;
    if (other.fencing != kNoFencing && extend->fencing != kNoFencing) other.fencing = extend->fencing;
    return other == *extend;
  }
  if (const auto* join = std::get_if<JoinRequest>(&first)) {
    JoinRequest other = std::get<JoinRequest>(next);
    other.token = join->token;
    return other == *join;
  }
  const auto& remove = std::get<RemoveRequest>(first);
  const auto& other = std::get<RemoveRequest>(next);
  return other.hand_over == remove.hand_over && other.waiter == remove.waiter &&
         is_batch_of_shares(next) == is_batch_of_shares(first);
}

}  // namespace redlock::core
