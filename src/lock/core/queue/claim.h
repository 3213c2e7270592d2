// What a client has sent to the nodes under one token. This shows which replies belong to the token, and on
// which nodes it may have left a key. A call for a lock (acquisition.h) passes its claim on to the lease that
// it wins. A *round* is one request to every node, with the answers.
#pragma once

#include <cstdint>
#include <optional>

#include "lock/core/base/indirect.h"
#include "lock/core/messages/action.h"
#include "lock/core/messages/write_set.h"
#include "lock/core/queue/queue_wait.h"

namespace redlock::core {

struct Claim {
  Token token;
  Fencing fencing = kNoFencing;
  FencingRange fencing_range;   // the fencing tokens that the grant permits
  Share share = Share::whole;   // the share of the lock that the client has won
  Round first{};                // the first round under this token
  Round last{};                 // the latest round that was sent
  std::optional<Round> raised;  // the second round of an attempt, which only raised fencing counters; if any
  bool adopted = false;         // the lease was taken over from another process
  bool queued = false;          // this token waits or waited in the queue, or the next token will
  Indirect<QueueWait> wait;     // only if queued
  WriteSet write_set;

  // True if this round only raised fencing counters. Such a round leaves no key.
  [[nodiscard]] bool raised_in(Round round) const {
    return queued ? wait && wait->raised_in(round) : raised == round;
  }
  [[nodiscard]] std::optional<Round> raise_round() const {
    if (queued) return wait ? wait->raise_round() : std::nullopt;
    return raised;
  }

  // Records that a request went to all nodes and may leave a key there for `ttl`.
  void sent(int nodes, Millis ttl, Instant now) { write_set.sent(NodeSet::first(nodes), ttl, now); }
  void sent_again(NodeSet nodes, Millis ttl, Instant now) {
    if (!nodes.empty()) write_set.sent_again(nodes, ttl, now);
  }
  void answered(Node node, Round round, const Reply& reply);
  // Adds the action that removes the token's keys. `hand_over` says whether the next client in the queue gets
  // the lock. `ttl` is the ttl of the lease. If a node does not confirm the removal, the client repeats it
  // until a key with this ttl must have expired.
  void clean(HandOver hand_over, Millis ttl, Actions& out) const;

  template <class V>
  void visit(V&& v) {
    v(last);
    v(first);
    v(token);
    v(adopted);
    v(queued);
    write_set.visit(v);
    if (raised) v(*raised);
    if (fencing != kNoFencing) v(fencing);
    if (share != Share::whole) v(share);
  }
  friend bool operator==(const Claim&, const Claim&) = default;
};

}  // namespace redlock::core
