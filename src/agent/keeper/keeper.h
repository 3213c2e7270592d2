// The logic of `redlock agent`, without input and output. The agent accepts Redis commands from its clients,
// and this layer turns them into taking, extending and releasing locks on the nodes. It runs on a
// client::Client, so it also runs in the simulator. docs/internals/agent-protocol.md has the rules.
#pragma once

#include <functional>
#include <string>
#include <utility>

#include "agent/keeper/locks/leases.h"
#include "agent/keeper/locks/locks.h"
#include "agent/keeper/nodes/nodes.h"

namespace redlock::keeper {

// Call nodes.close() before the client is destroyed. This object must exist until the client's host has
// closed.
struct Keeper {
  // LockContext (jobs/lock.h) describes `noted_value`, and Leases describes `lost`.
  Keeper(client::Client& client, std::function<std::string(const std::string&)> noted_value,
         const Leases::Lost& lost)
      : nodes(client), locks({nodes, std::move(noted_value)}), leases(nodes, locks, lost) {
    nodes.clock_stopped = [this] {
      leases.lose_all("this machine's clock was paused");
      locks.distrust();
    };
  }

  Nodes nodes;
  Locks locks;
  Leases leases;
};

}  // namespace redlock::keeper
