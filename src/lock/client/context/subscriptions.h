// Knows which nodes can send hand-over messages to this client. Such a message says that the client got a
// lock. The client subscribes when its first call joins a wait queue on the nodes, and then stays subscribed.
// So a client that never waits causes no load.
#pragma once

#include <utility>

#include "lock/client/interface/host.h"
#include "lock/core/messages/request.h"

namespace redlock::client {

class Subscriptions {
 public:
  Subscriptions(Host& host, core::Waiter waiter) : host_(host), waiter_(waiter) {}

  // The id of this client in the nodes' wait queues. core::kNobody if it does not use them.
  [[nodiscard]] core::Waiter waiter() const { return waiter_; }
  // Subscribes to all nodes. Only the first call has an effect.
  void start() {
    if (!std::exchange(started_, true)) host_.subscribe(waiter_);
  }

  void set(core::Node node, bool subscribed) {
    if (subscribed) {
      nodes_.add(node);
    } else {
      nodes_.remove(node);
    }
  }
  [[nodiscard]] core::NodeSet nodes() const { return nodes_; }

 private:
  Host& host_;
  core::Waiter waiter_;
  bool started_ = false;
  core::NodeSet nodes_;
};

}  // namespace redlock::client
