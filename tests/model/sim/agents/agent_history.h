// What the clients of all simulated agents have sent and were told, and the checks of rules A1 to A4 on it.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "tests/model/sim/agents/library_history.h"
#include "tests/model/sim/agents/roaming_client.h"
#include "tests/model/sim/nodes/ground_truth.h"
#include "tests/model/sim/world/exemptions.h"
#include "tests/model/sim/world/world.h"
#include "tests/support/verify/history.h"
#include "tests/support/verify/one_redis.h"

namespace redlock::sim {

struct AgentHistory {
  struct Entry {
    verify::Command command;
    std::string error{};  // that the agent has answered
    bool open = true;
    GroundTruth::Circumstances met{};
    bool is_deferred = false;  // it has got NOQUORUM from an agent that keeps a backlog
  };

  std::vector<Entry> entries;
  LibraryHistory of_libraries;
  std::set<std::string> overwritten;         // values whose connection has sent a plain SET
  std::map<std::string, std::string> taken;  // the value with which each lock was taken last
  std::vector<RoamingClient::Agent> agents;
  std::map<std::string, core::Micros> deaths;  // by the name of the agent
  Exemptions exemptions;
  std::map<std::string, std::string>
      latest;  // the value that each lock got last, which clients of any agent may know

  // `library` has the locks of the other processes.
  [[nodiscard]] std::vector<std::string> violations(const Swarm& swarm, const GroundTruth& truth,
                                                    const verify::History& library);
};

}  // namespace redlock::sim
