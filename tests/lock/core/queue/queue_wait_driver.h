// Drives one client's wait in the queue by hand, on virtual time. The client repeats its request as a
// heartbeat. Each heartbeat goes to all nodes and is a round of its own. Used by the tests of queue_wait.h.
#pragma once

#include <gtest/gtest.h>

#include "lock/core/queue/queue_wait.h"
#include "tests/lock/core/shorthand.h"

namespace redlock::core::test {

inline constexpr Millis kKeyTtl{4000};

// A node's answer to a heartbeat. `holder` has the key on this node, and `rank` clients are before this one
// in the queue. With `after`, the holder is a client that had entered the queue before this one.
inline Reply queued(Millis left, Arrival arrival, std::uint16_t rank = 0, bool after = false,
                    std::uint64_t holder = 1) {
  Reply reply = held(left);
  reply.arrival = arrival;
  reply.rank = rank;
  reply.after = after;
  reply.holder = holder;
  return reply;
}

// The answer of a node whose key is free, and was not given to this client.
inline Reply free_key(Arrival arrival) {
  Reply reply = queued(kNoTimeLeft, arrival, 0, false, 0);
  reply.kind = ReplyKind::missing;
  reply.cause = Cause::missing;
  return reply;
}

// A client that waits on n nodes. It sends its first heartbeat at time 0, as round 3 and with token 7.
struct WaitDriver {
  WaitDriver(int n, Sharing sharing)
      : wait({.nodes = n, .key_ttl = kKeyTtl, .sharing = sharing}, token(7), kNoFencing, NodeSet::first(n),
             Round{3}, at(Micros{0}), out) {}
  explicit WaitDriver(int n, bool fenced = false, Arrival arrival = kNoArrival, Millis key_ttl = kKeyTtl)
      : wait({n, key_ttl, fenced, fenced ? Millis{std::chrono::seconds(30)} : Millis{0}, arrival}, token(7),
             fenced ? Fencing{1000} : kNoFencing, NodeSet::first(n), Round{3}, at(Micros{0}), out) {}

  void reply(int node, Round round, const Reply& reply, Micros when) {
    wait.on_reply(node_at(node), round, reply, at(when), out);
  }
  void all(Round round, const Reply& reply, Micros when, int nodes) {
    for (int i = 0; i < nodes; ++i) this->reply(i, round, reply, when);
  }
  void hand_over(int node, Round heartbeat, Micros when, Reply vote = granted()) {
    wait.on_hand_over(node_at(node), heartbeat, vote, at(when), out);
  }
  bool wake(Micros when) { return wait.on_wake(at(when), out); }
  [[nodiscard]] Micros due(Micros now) const { return wait.deadline(at(now)).boot - kStart.boot; }
  [[nodiscard]] Micros end() const { return wait.valid_until().boot - kStart.boot; }

  [[nodiscard]] const EnterRequest& last() const { return std::get<EnterRequest>(out.back().request); }

  Actions out;
  QueueWait wait;
};

}  // namespace redlock::core::test
