// Raises the fencing counter of a held lock. A call for several locks needs this. All its locks get the same
// fencing token, the largest that one of them got. The client asks every node once. A node that has our key
// stores the token and confirms that. The raise succeeds when a majority has confirmed it. Then every later
// holder gets a larger token, since it needs the vote of one of these nodes (rules S5 and S9 in
// docs/internals/protocol.md).
#pragma once

#include "lock/core/messages/action.h"
#include "lock/core/vote/votes.h"

namespace redlock::core {

class CounterRaise {
 public:
  CounterRaise() = default;
  // `ttl` limits how long a node's reply may take. `round` is the number of this request, which its replies
  // repeat.
  CounterRaise(int nodes, Token token, Fencing fencing, Millis max_ttl, Millis ttl, Round round, Instant t0,
               Actions& out)
      : fencing_(fencing), votes_(nodes, round, t0) {
    out.push_back(send_action(NodeSet::first(nodes), round, RaiseRequest{token, fencing, max_ttl}, ttl));
  }

  // Ignores replies to earlier requests.
  void on_reply(Node node, Round round, const Reply& reply, Instant now) {
    if (round != votes_.round()) return;
    // A node returns a lower value if its clock is too far behind the token.
    const bool confirmed = reply.kind == ReplyKind::granted && reply.counted() && reply.fencing >= fencing_;
    votes_.record(node, reply, confirmed, now);
  }

  [[nodiscard]] Verdict verdict() const { return votes_.verdict(); }
  [[nodiscard]] ErrorCode reason() const { return votes_.reason(); }  // only if lost
  [[nodiscard]] Round round() const { return votes_.round(); }

 private:
  Fencing fencing_ = kNoFencing;
  Votes votes_;
};

}  // namespace redlock::core
