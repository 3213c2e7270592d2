// Clients with different lists of nodes, and nodes that are replaced while locks are in use (rule S11). Plays
// the person who runs `redlock replace`: takes the steps of admin/rules/replacement.h, and may stop after any
// of them. Also gives each new process its list: the present nodes, those of an earlier time, or a list with
// a wrong server.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "admin/rules/replacement.h"
#include "tests/model/sim/nodes/server.h"
#include "tests/model/sim/world/world.h"

namespace redlock::sim {

class NodeChanges {
 public:
  // `servers` begins with the nodes of the deployment. Any others are spare.
  NodeChanges(World& world, std::vector<std::unique_ptr<Server>>& servers);

  void plan();
  // Returns the list of a new process.
  std::vector<int> draw_list();
  // Returns the names of these servers in the settings of a new process. Some processes know some servers
  // under a second name.
  std::vector<std::string> draw_names(const std::vector<int>& list);
  // Completes a replacement that was interrupted. Call this when the injected faults have stopped.
  void finish(const std::function<void(core::Micros)>& run_until);
  // Whether a client with this list can get a majority now.
  [[nodiscard]] bool enough_in(const std::vector<int>& list) const;
  // Whether the keys on this server count towards a lock's majority.
  [[nodiscard]] bool is_member(int server) const;

 private:
  struct Replacement {
    int from = 0;
    int to = 0;
    std::optional<core::Micros> left{};  // since when the old node has left
    core::ListState list{};              // the list at that time
    bool is_swapped = false;             // the list with the new node may have been written
  };

  void begin();
  void step(bool may_stop);
  [[nodiscard]] std::vector<core::SeenNode> look(const std::vector<int>& who);
  void done();

  World& world_;
  std::vector<std::unique_ptr<Server>>& servers_;
  Dice dice_;
  std::vector<int> nodes_;
  std::vector<std::vector<int>> earlier_;  // all lists that were right at some time
  std::vector<int> spare_;
  std::optional<Replacement> now_;
};

}  // namespace redlock::sim
