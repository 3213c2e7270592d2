// The person who runs `redlock init --heal`, `init --reconfigure` and `break`; node_changes.h plays
// `replace`. The decisions of `init` are the real ones, from admin/rules/settings_change.h. Time passes
// between the steps, and a command that meets a node that is down stops halfway, as the real one does.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "tests/model/sim/nodes/server.h"

namespace redlock::sim {

std::vector<std::string> node_names(const std::vector<int>& servers);

class Operator {
 public:
  Operator(World& world, std::vector<std::unique_ptr<Server>>& servers);

  // Heals one of `nodes` that has a wrong mark, or reconfigures all if most have. Returns false if nothing is
  // left to do.
  bool restore(const std::vector<int>& nodes, const core::DeploymentSettings& settings);
  // Shuts down the servers that are left out only if the command demands it.
  void reconfigure(const std::vector<int>& nodes, const core::DeploymentSettings& settings);
  void break_lock(const std::vector<int>& nodes, const std::string& key);

  std::function<void()> on_healed;

 private:
  Server& server(int i) { return *servers_[static_cast<std::size_t>(i)]; }
  bool answers(int i) { return server(i).state() == Server::State::up && !server(i).demoted(); }
  core::Verification read(int i) { return server(i).redis().verify(world_.queue.now()); }
  bool mark(int i, const core::DeploymentSettings& settings, const std::string& list);
  void heal(int node, const core::DeploymentSettings& settings, const std::string& list);
  void mark_all(const std::vector<int>& nodes, const core::DeploymentSettings& settings,
                const core::VoterRecord& record, const std::function<void()>& then);
  void after(core::Micros delay, std::function<void()> step);

  World& world_;
  std::vector<std::unique_ptr<Server>>& servers_;
  Dice dice_;
  int steps_ = 0;  // of `init`, still to come
};

}  // namespace redlock::sim
