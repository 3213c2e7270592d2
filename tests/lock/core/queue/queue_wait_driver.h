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

// The node has given its key to this client, but the vote does not count.
inline Reply uncounted(Cause cause = Cause::settling) {
  return {.kind = ReplyKind::granted, .cause = cause, .standing = Standing::rejected()};
}

inline Reply permit_vote(std::uint16_t permit, Fencing counter = kNoFencing) {
  Reply vote = counted(counter);
  vote.share = Share{permit};
  return vote;
}

// A client that waits on n nodes. It sends its first heartbeat at time 0, as round 3 and with token 7.
struct WaitDriver {
  explicit WaitDriver(const QueueWait::Setup& setup)
      : wait(setup, token(7), setup.fenced ? Fencing{1000} : kNoFencing, NodeSet::first(setup.nodes),
             Round{3}, at(Micros{0}), out) {}
  WaitDriver(int n, Sharing sharing) : WaitDriver({.nodes = n, .key_ttl = kKeyTtl, .sharing = sharing}) {}
  explicit WaitDriver(int n, bool fenced = false, Arrival arrival = kNoArrival, Millis key_ttl = kKeyTtl)
      : WaitDriver({n, key_ttl, fenced, Millis{fenced ? 30000 : 0}, arrival}) {}

  void reply(int node, Round round, const Reply& reply, Micros when) {
    wait.on_reply(node_at(node), round, reply, at(when), out);
  }
  void all(Round round, const Reply& reply, Micros when, int nodes) {
    for (int i = 0; i < nodes; ++i) this->reply(i, round, reply, when);
  }
  // The first nodes answer the round that was sent last.
  void answer(const std::vector<Reply>& replies, Micros when) {
    const Round round = wait.last_round();
    for (std::size_t i = 0; i < replies.size(); ++i) reply(static_cast<int>(i), round, replies[i], when);
  }
  // Wakes the client at each deadline, and answers each heartbeat at once. Returns the time of the outcome.
  Micros answer_until_outcome(const std::vector<Reply>& replies, Micros now) {
    for (int wakes = 0; wakes < 100 && wait.outcome() == QueueWait::Outcome::waiting; ++wakes) {
      now = std::max(now, due(now));
      if (wake(now)) answer(replies, now);
    }
    return now;
  }
  // The outcome if nothing happens until then.
  [[nodiscard]] QueueWait::Outcome outcome_at(Micros when) const {
    WaitDriver copy = *this;
    copy.wake(when);
    return copy.wait.outcome();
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
