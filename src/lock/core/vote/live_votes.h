// Remembers until when each node's latest vote for a lease is valid. It is specified in
// docs/internals/protocol.md, rule S12.
//
// A node never has valid votes for two conflicting clients. So while our vote lasts, a node that settles
// cannot have forgotten anybody else's, and it may *renew* ours. That keeps leases alive even if all nodes
// restart empty.
#pragma once

#include <optional>
#include <utility>

#include "lock/core/vote/judge.h"
#include "lock/core/vote/quorum.h"
#include "lock/core/vote/validity.h"

namespace redlock::core {

class LiveVotes {
 public:
  LiveVotes() = default;
  LiveVotes(NodeSet nodes, VoteEnds ends) : nodes_(nodes), ends_(std::move(ends)) {}
  // For votes that answer the same request. They all expire at the same time.
  LiveVotes(NodeSet nodes, Instant end) : nodes_(nodes) {
    nodes.each([&](Node node) { ends_.set(node, end); });
  }

  // Records `reply` if it is a grant that counts. The caller makes sure that it is for the lease's share.
  void record(Node node, const Reply& reply, Instant end, Instant now) {
    if (reply.kind != ReplyKind::granted || !reply.counted()) return;
    ends_.set(node, nodes_.has(node) ? later(ends_.of(node), end, now) : end);
    nodes_.add(node);
  }

  // Returns the reply to an extension, as a counted one if it renews a vote. Read `now` after its arrival.
  [[nodiscard]] Reply with_renewal(Node node, const Reply& reply, Instant now) const {
    return nodes_.has(node) ? judge_vote(reply, EarlierVote{ends_.of(node), now}) : reply;
  }

  [[nodiscard]] bool is_valid(Node node, Instant now) const {
    return nodes_.has(node) && !passed(ends_.of(node), now);
  }
  // Until when a majority of so many nodes has voted.
  [[nodiscard]] std::optional<Instant> majority_until(int nodes, Instant now) const {
    if (nodes_.count() < quorum_of(nodes)) return std::nullopt;
    return ends_.kth_largest(nodes_, quorum_of(nodes), now);
  }

  template <class V>
  void visit(V&& v) {
    v(nodes_);
    ends_.visit(nodes_, v);
  }
  friend bool operator==(const LiveVotes&, const LiveVotes&) = default;

 private:
  NodeSet nodes_;
  VoteEnds ends_;
};

}  // namespace redlock::core
