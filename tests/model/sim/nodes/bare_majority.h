// The limits of docs/concepts/safety.md for a lock on a bare majority, decided by what the nodes really store. Agents cannot know
// that, so what they report is not enough.
#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "model/sim/nodes/server.h"
#include "model/sim/world/world.h"

namespace redlock::sim {

class BareMajority {
 public:
  BareMajority(World& world, const std::vector<std::unique_ptr<Server>>& servers)
      : world_(world), servers_(servers) {}

  // Whether some token has the lock's key on too few working nodes, but on a majority if the failed ones have it.
  [[nodiscard]] bool is_undecided(const std::string& name) const;
  // Whether that is so, and keys of other tokens keep the holder from setting its key on the other working nodes.
  [[nodiscard]] bool is_blocked(const std::string& name) const;
  // An agent has died. Calls `lost` for each long lock that lacks a key now, and becomes undecided before another agent
  // has had the time to take it over.
  void after_death(const std::function<void(const std::string& name)>& lost);

 private:
  struct Orphan {
    std::string key;
    Token token;
    core::Micros until;
    std::function<void(const std::string& name)> lost;
  };

  [[nodiscard]] bool is_undecided(const std::string& key, Token token) const;
  [[nodiscard]] bool has(Server& server, const std::string& key, Token token) const;
  void watch(std::size_t index);

  World& world_;
  const std::vector<std::unique_ptr<Server>>& servers_;
  std::vector<Orphan> orphans_;
};

}  // namespace redlock::sim
