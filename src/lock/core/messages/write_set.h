// Records on which nodes a token may have left a key, so that exactly those nodes are cleaned (rule L3 in
// docs/internals/protocol.md). A node is *touched* if it was sent a request that may set the key, and that
// did not definitely fail. It is *broken* if a connection ended before the node answered such a request. If
// the server only hangs, it may still execute the request later.
#pragma once

#include <cstdint>

#include "lock/core/base/time.h"
#include "lock/core/messages/request.h"

namespace redlock::core {

// The kinds of requests that may leave a key.
enum class KeyRequest : std::uint8_t { acquire, enter, extend };

class WriteSet {
 public:
  // Records that a request that may leave a key is now sent to `nodes`.
  void sent(NodeSet nodes, Millis ttl, Instant now);
  // Records that the same request is sent again. Even if this one fails, the first may have left a key.
  void sent_again(NodeSet nodes, Millis ttl, Instant now);
  // Records the reply to any request that may have left a key. `timed_out` changes nothing, because the final
  // reply is still to come.
  void answered(Node node, KeyRequest kind, const Reply& reply);

  [[nodiscard]] NodeSet touched() const { return touched_; }
  [[nodiscard]] NodeSet broken() const { return broken_; }
  // The nodes that have not answered every request. The client counts the open requests of each node. If they
  // are too many for this counter, the node stays in the set.
  [[nodiscard]] NodeSet unanswered() const;
  [[nodiscard]] Instant last_send() const { return last_send_; }
  [[nodiscard]] Millis ttl() const { return ttl_; }

  template <class V>
  void visit(V&& v) {
    v(touched_);
    v(broken_);
    if (!again_.empty()) v(again_);
    if (!touched_.empty()) v(last_send_);
    v(ttl_);
    NodeSet::first(kMaxNodes).each([&](Node node) { visit_node(v, node, [&] { v(in_flight_[node]); }); });
  }

  friend bool operator==(const WriteSet&, const WriteSet&) = default;

 private:
  NodeSet touched_;
  NodeSet broken_;
  NodeSet again_;  // nodes that were sent the same request twice
  Instant last_send_;
  Millis ttl_{0};
  PerNode<std::uint8_t> in_flight_{};
};

}  // namespace redlock::core
