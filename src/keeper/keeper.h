// The agent's decisions, without input and output: which commands of its clients take, extend and release which locks.
// They run on a client::Client, and so in the simulator, too. docs/internals/agent-protocol.md has the rules.
#pragma once

#include <functional>
#include <string>
#include <utility>

#include "keeper/locks/leases.h"
#include "keeper/locks/locks.h"
#include "keeper/nodes/nodes.h"

namespace redlock::keeper {

// Call nodes.close() before the client is destroyed. This object must exist until the client's host has closed.
struct Keeper {
  // See Keeping for the functions. `lost` also hears of leases.
  Keeper(client::Client& client, std::function<std::string(const std::string&)> noted_value,
         const Leases::Lost& lost)
      : nodes(client), locks({nodes, std::move(noted_value), lost}), leases(nodes, locks, lost) {
    nodes.clock_stopped = [this] {
      leases.lose_all("the clock of this machine stood still");
      locks.distrust();
    };
  }

  Nodes nodes;
  Locks locks;
  Leases leases;
};

}  // namespace redlock::keeper
