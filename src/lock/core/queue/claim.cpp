// Remembers on which nodes a token may have left a key, so that the client can remove it. It is specified in
// docs/internals/protocol.md, "Acquire", step 4, and rule L3.
#include "lock/core/queue/claim.h"

namespace redlock::core {

void Claim::answered(Node node, Round round, const Reply& reply) {
  const bool of_this_token = round >= first && round <= last;
  // Ignore replies to requests that only raise fencing counters. They never create a lock key, so they do not
  // show whether there is one to remove.
  if (!of_this_token || raised_in(round)) return;
  const KeyRequest first_kind = queued ? KeyRequest::enter : KeyRequest::acquire;
  write_set.answered(node, round == first && !adopted ? first_kind : KeyRequest::extend, reply);
}

void Claim::clean(HandOver hand_over, Millis ttl, Actions& out) const {
  // If no node can have a key, there is nothing to remove. But a caller that releases a held lock waits for a
  // result, so continue in that case.
  if (hand_over != HandOver::ours_or_free && write_set.touched().empty()) return;
  Action action{.kind = ActionKind::clean};
  action.hand_over = hand_over;
  action.token = token;
  action.ttl = ttl;
  action.write_set = write_set;
  action.share = share;
  out.push_back(action);
}

}  // namespace redlock::core
