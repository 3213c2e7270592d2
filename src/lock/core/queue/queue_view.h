// What the nodes report about the wait queue of one lock. A *heartbeat* is the request that renews our queue
// entry on every node. For each node, the view stores the reply to the latest heartbeat that this node has
// answered. The view decides nothing; queue_wait.h does.
//
// The parameter `others` is the set of nodes whose key is not ours. The view does not know this set: a
// hand-over message may have given us a node's key after the stored reply.
#pragma once

#include <array>
#include <cstdint>
#include <optional>

#include "lock/core/base/time.h"
#include "lock/core/messages/request.h"

namespace redlock::core {

class QueueView {
 public:
  // Stores a reply to `heartbeat` that arrived at `now`. It says that the node has our queue entry, and that
  // its key is not ours.
  void record(Node node, Round heartbeat, const Reply& reply, Instant now);
  // The node's key is now ours, so no client before us has it.
  void forget_earlier_waiter(Node node) { at(node).earlier_waiter = false; }

  // True if one owner holds the keys of at least `quorum` nodes. Only replies to `since` or a later heartbeat
  // count, and only keys that have not expired.
  [[nodiscard]] bool somebody_has(int quorum, NodeSet others, Round since, Instant now) const;
  // Identifies the owner that has `quorum` keys if the nodes that do not answer or do not vote have its key,
  // too. Returns 0 if there is none. While there is one, nobody else can get a majority.
  [[nodiscard]] std::uint64_t possible_holder(int quorum, NodeSet others, Round since, Instant now) const;
  // The nodes among `others` that have answered this heartbeat.
  [[nodiscard]] NodeSet answered(NodeSet others, Round heartbeat) const;
  // The same for `since` or any later heartbeat.
  [[nodiscard]] NodeSet answered_since(NodeSet others, Round since) const;
  // The nodes whose vote counted in their latest answer.
  [[nodiscard]] NodeSet voters(NodeSet others) const;
  // True if the key is free on one of the nodes in `others` that answered this heartbeat.
  [[nodiscard]] bool has_free_key(NodeSet others, Round heartbeat) const;
  // True if one of the nodes in `others` gave its key to a client that joined the queue before us.
  [[nodiscard]] bool has_earlier_waiter(NodeSet others, Round heartbeat) const;
  // The time at which the keys of at least `wanted` nodes in `others` will have expired. None if too few
  // nodes reported their key's TTL.
  [[nodiscard]] std::optional<Instant> free_at(int wanted, NodeSet others, Round heartbeat,
                                               Instant now) const;
  // The number of clients before us in the queue. If the nodes report different numbers, the smallest.
  [[nodiscard]] int rank(NodeSet others, Round heartbeat) const;
  // The time at which we joined the queue: the median of what the nodes report, or none if fewer than
  // `quorum` nodes have reported it. With the median, one wrong clock has little effect.
  [[nodiscard]] Arrival arrival(int quorum) const;

  template <class V>
  void visit(int nodes, V&& v) {
    NodeSet::first(nodes).each([&](Node node) {
      visit_node(v, node, [&] {
        NodeReport& answer = at(node);
        v(answer.heartbeat);
        v(answer.arrival);
        v(answer.rank);
        v(answer.earlier_waiter);
        v(answer.holder);
        v(answer.free);
        v(answer.counted);
        v(answer.timed);
        if (answer.timed) v(answer.free_at);
      });
    });
  }
  friend bool operator==(const QueueView&, const QueueView&) = default;

 private:
  struct NodeReport {
    Round heartbeat{};
    Arrival arrival = kNoArrival;
    std::uint16_t rank = 0;
    bool earlier_waiter = false;
    std::uint64_t holder = 0;  // identifies the owner of the key; 0: there is no owner
    bool free = false;
    bool counted = false;
    bool timed = false;
    Instant free_at;  // only if `timed`: when the key expires
    friend bool operator==(const NodeReport&, const NodeReport&) = default;
  };
  // The owner whose live keys on `nodes` reach `quorum` together with the nodes in `assumed`, or 0.
  [[nodiscard]] std::uint64_t majority_owner(int quorum, NodeSet nodes, NodeSet assumed, Instant now) const;
  NodeReport& at(Node node) { return answers_[node]; }
  [[nodiscard]] const NodeReport& at(Node node) const { return answers_[node]; }

  PerNode<NodeReport> answers_{};
};

}  // namespace redlock::core
