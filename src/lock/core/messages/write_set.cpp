#include "lock/core/messages/write_set.h"

#include <algorithm>

#include "lock/core/base/assert.h"

namespace redlock::core {

void WriteSet::sent(NodeSet nodes, Millis ttl, Instant now) {
  touched_ = touched_ | nodes;
  last_send_ = now;
  ttl_ = std::max(ttl_, ttl);
  nodes.each([&](Node node) {
    auto& n = in_flight_[node];
    // `n` counts the node's unanswered requests. If a node hangs for hours, the watchdog may send it more
    // requests than `n` can count. Then `n` stays at its largest value, and the node counts as unanswered for
    // good.
    if (n < UINT8_MAX) ++n;
  });
}

void WriteSet::sent_again(NodeSet nodes, Millis ttl, Instant now) {
  again_ = again_ | nodes;
  sent(nodes, ttl, now);
}

void WriteSet::answered(Node node, KeyRequest kind, const Reply& reply) {
  if (!reply.final()) return;
  auto& n = in_flight_[node];
  if (n > 0 && n < UINT8_MAX) --n;
  if (reply.kind == ReplyKind::unknown && !reply.never_sent()) {
    broken_.add(node);
    return;
  }
  // Only the failure of a token's first request proves that the node has no key. Before a later request
  // fails, an earlier one may have set the key. A refused or failed request to join the wait queue proves
  // nothing either: it may have stored a queue entry, which may become a key.
  const bool first = kind == KeyRequest::acquire || kind == KeyRequest::enter;
  const bool refused =
      kind == KeyRequest::acquire && (reply.kind == ReplyKind::held || reply.kind == ReplyKind::missing);
  const bool failed = kind == KeyRequest::acquire && reply.kind == ReplyKind::failed;
  const bool left_nothing = reply.never_sent() || refused || failed;
  const bool only = first && !again_.has(node);
  if (only && left_nothing && n == 0 && !broken_.has(node)) touched_.remove(node);
}

NodeSet WriteSet::unanswered() const {
  NodeSet nodes;
  touched_.each([&](Node node) {
    if (in_flight_[node] > 0) nodes.add(node);
  });
  return nodes;
}

}  // namespace redlock::core
