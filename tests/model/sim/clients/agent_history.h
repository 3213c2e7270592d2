// What the clients of all simulated agents have sent and were told, and the checks of rules A1 to A4 on it.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "model/sim/clients/library_history.h"
#include "model/sim/world/world.h"
#include "support/verify/history.h"
#include "support/verify/one_redis.h"

namespace redlock::sim {

struct AgentHistory {
  struct Entry {
    verify::Command command;
    std::string error{};  // that the agent has answered
    bool open = true;
    bool met_bare_majority = false;  // when it was sent, the working nodes could not tell who has the lock
  };

  std::vector<Entry> entries;
  LibraryHistory of_libraries;
  std::vector<core::Micros> deaths;  // of agents
  std::size_t starts = 0;
  std::map<std::string, std::string>
      latest;  // the value that each lock got last, which clients of any agent may know

  // A limit of docs/concepts/safety.md: this long lock could not be renewed, so it was only sure for as long as its first key.
  void note_blocked(const std::string& name, core::Millis max_ttl);
  // An agent starts. Another limit: long locks end if no agent has run for two thirds of max_ttl.
  void note_start(core::Micros now, core::Millis max_ttl);
  // `library` has the locks of the other processes.
  [[nodiscard]] std::vector<std::string> faults(const World& world, const verify::History& library) const;
};

}  // namespace redlock::sim
