// Completes the requests of the state machines in src/lock/core, and passes them to the host (host.h), one for
// each node. Some requests need the deployment's settings or the id of the waiting client, which the core
// does not know.
#pragma once

#include <string>

#include "lock/client/interface/host.h"
#include "lock/client/interface/types.h"
#include "lock/client/nodes/subscriptions.h"
#include "lock/core/messages/action.h"
#include "lock/core/messages/request.h"

namespace redlock::client {

class RequestSender {
 public:
  RequestSender(Host& host, const Subscriptions& subscriptions, const ClientConfig& config)
      : host_(host),
        subscriptions_(subscriptions),
        nodes_(static_cast<int>(config.node_labels.size())),
        guarded_(config.guard.on),
        max_ttl_(config.max_ttl) {}

  [[nodiscard]] int nodes() const { return nodes_; }
  // Sends the request of `action` to each node that `action` lists. `tag` names the state machine that sends
  // it. `waiter` is the id of a client in the wait queues. A request to join a queue adds this client to it.
  // A release never hands the lock to this client.
  void send(const core::Action& action, const std::string& key, RequestTag tag, core::Waiter waiter) const;

 private:
  Host& host_;
  const Subscriptions& subscriptions_;
  int nodes_;
  bool guarded_;
  core::Millis max_ttl_;
};

}  // namespace redlock::client
