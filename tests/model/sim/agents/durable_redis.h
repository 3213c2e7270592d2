// Rule A6: runs the commands that the agents have received on one durable Redis, and compares its keys with
// what the nodes store. That server also executes the extensions and releases that got NOQUORUM. An agent
// must never lose a lock that it keeps, and never keep one that it has freed, once the nodes have settled.
//
// The server is down while a majority of the nodes is. Where it could have acted in several ways, as with
// concurrent commands, a lock is not compared until its next successful command.
#pragma once

#include <string>
#include <vector>

#include "tests/model/sim/agents/agent_history.h"

namespace redlock::sim {

// Returns the violations. Unless the swarm is durable, it only counts the releases that had no effect.
std::vector<std::string> compare_with_durable_redis(AgentHistory& history, const Swarm& swarm,
                                                    const GroundTruth& truth);

}  // namespace redlock::sim
