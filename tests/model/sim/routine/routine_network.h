// What happens to the network and the nodes in routine operation: nodes are near or far, the latency varies,
// rises and falls, all nodes stall briefly, a minority hangs, and one node at a time restarts or fails over.
// All of it is planned in advance, so the checker can ask how long a round trip may take at any time.
#pragma once

#include <cstddef>
#include <memory>
#include <vector>

#include "tests/model/sim/nodes/server.h"
#include "tests/model/sim/world/world.h"

namespace redlock::sim {

struct Period {
  core::Micros from{0};
  core::Micros to{0};

  [[nodiscard]] bool overlaps(const Period& other) const { return from <= other.to && other.from <= to; }
};

class RoutineNetwork {
 public:
  RoutineNetwork(World& world, std::vector<std::unique_ptr<Server>>& servers)
      : world_(world), servers_(servers), dice_(world.dice_for(World::Luck::fault, 0, 5)) {}

  // Returns the times at which something happens.
  std::vector<core::Micros> plan();

  // The longest round trip to the fastest majority of the nodes that vote throughout `period`.
  [[nodiscard]] core::Micros round_trip(Period period) const;
  [[nodiscard]] core::Micros round_trip_to_all(Period period) const;
  [[nodiscard]] bool lacks_a_node(Period period) const;
  // The total length of the stalls that overlap `period`.
  [[nodiscard]] core::Micros stalls(Period period) const;
  [[nodiscard]] core::Micros longest_round_trip() const { return longest_; }

 private:
  struct Change {
    core::Micros at;
    World::Route route;
  };
  struct NodePlan {
    std::vector<Change> changes;
    std::vector<Period> absences;  // it does not vote

    [[nodiscard]] bool is_absent(Period period) const;
  };

  [[nodiscard]] World::Route draw_route();
  void set_route(std::size_t node, core::Micros at, World::Route route);
  core::Micros plan_change(core::Micros at);
  core::Micros plan_stall(core::Micros at);
  void plan_maintenance(core::Micros at);
  void plan_upkeep(core::Micros at);
  [[nodiscard]] core::Micros round_trip(const NodePlan& node, Period period) const;

  World& world_;
  std::vector<std::unique_ptr<Server>>& servers_;
  Dice dice_;
  core::Micros longest_{0};
  std::vector<NodePlan> nodes_;
  std::vector<Period> stalls_;
};

}  // namespace redlock::sim
