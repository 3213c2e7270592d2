// What the parts of a client share, and how their requests reach the nodes.
#pragma once

#include <string>

#include "lock/client/context/quarantine_wait.h"
#include "lock/client/context/reporter.h"
#include "lock/client/context/subscriptions.h"
#include "lock/client/flow/backlog.h"
#include "lock/client/flow/send_window.h"
#include "lock/client/flow/silent_nodes.h"
#include "lock/client/interface/host.h"
#include "lock/client/interface/types.h"
#include "lock/client/loop/scheduler.h"
#include "lock/client/votes/node_states.h"
#include "lock/core/messages/action.h"

namespace redlock::client {

struct Context {
  Host& host;
  const ClientConfig config;
  const int nodes = static_cast<int>(config.node_labels.size());
  Scheduler scheduler{host};                         // decides when calls, timers and users' callbacks run
  Subscriptions subscriptions{host, config.waiter};  // the nodes that can send this client hand-over messages
  NodeStates states{nodes};
  QuarantineWait quarantine{core::settle_time(config.max_ttl, config.guard.grace)};
  const Reporter reporter{host, config, states};
  SilentNodes silent{scheduler, states};
  SendWindow window{host, nodes};
  Backlog backlog{scheduler, window};
  // The names of the tickets and of the calls in the lobby. Each counts for max_pending_calls.
  std::size_t unstarted_calls = 0;
};

// The nodes that must not get this request, because it would set an attempt's key while they settle.
core::NodeSet spared_nodes(const Context& context, const core::Request& request);

// Sends the request of `action` to each node that `action` lists. It adds what the core does not know: the
// deployment's settings, and `waiter`, the id of a client in the wait queues. A request to join a queue adds
// this client to it. A release never hands the lock to this client. `tag` names the state machine that sends
// the request. Spared nodes get a request that only reads the key, and reply `missing` or `held`.
void send(const Context& context, const core::Action& action, const std::string& key, RequestTag tag,
          core::Waiter waiter = core::kNobody);

}  // namespace redlock::client
