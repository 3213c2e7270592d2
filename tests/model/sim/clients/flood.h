// Runs in which each request locks new names, and the nodes cannot execute them all. No lock is contended, so
// only the nodes' service rate limits the grants. Each process also holds leases of several TTLs throughout
// (rule L14).
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <vector>

#include "tests/model/sim/clients/observer.h"
#include "tests/model/sim/clients/process.h"
#include "tests/model/sim/nodes/server.h"
#include "tests/model/sim/world/world.h"

namespace redlock::sim {

class Flood {
 public:
  Flood(World& world, Observer& observer, std::vector<std::unique_ptr<Server>>& servers,
        std::function<Process&()> add_process);

  void plan();
  [[nodiscard]] bool idle() const { return busy_ == 0; }
  // Reports a collapse to the observer, at the end of the run.
  void check();

 private:
  enum class Kind : std::uint8_t { exclusive, tries, readers, permits, pairs };
  enum class Twist : std::uint8_t {
    none,
    batch,    // the calls are all made at once, and wait for as long as the nodes need
    outage,   // the same, and all connections break shortly after
    newcomer  // one process starts in the middle of the flood
  };

  void plan_service(Process& process, core::Micros from);
  void plan_outage(Process& process);

  [[nodiscard]] bool is_batch() const { return twist_ == Twist::batch || twist_ == Twist::outage; }
  [[nodiscard]] bool is_measured(core::Micros at) const;
  [[nodiscard]] core::Micros time_per_order() const;
  [[nodiscard]] LockName new_name();
  [[nodiscard]] core::LockRequest draw_order();
  void plan_orders(Process& process, core::Micros from, core::Micros until, core::Micros mean_gap);
  void call(Process& process, const core::LockRequest& request, core::Micros hold);
  void count_release(core::Node node, const core::Request& request);
  void check_failure(ErrorCode why, core::Micros wait, core::Micros began, core::Micros now);

  World& world_;
  Observer& observer_;
  std::vector<std::unique_ptr<Server>>& servers_;
  std::function<Process&()> add_process_;
  Dice dice_;
  Kind kind_ = Kind::exclusive;
  Twist twist_ = Twist::none;
  core::Millis wait_{0};  // the longest
  core::Millis leader_ttl_{0};
  core::Micros gap_at_capacity_{0};  // between the calls of one process
  std::int64_t load_ = 0;            // in multiples of the capacity
  bool mixes_waits_ = false;
  core::Micros ends_{0};
  int names_ = 0;
  int busy_ = 0;  // calls that wait for their locks or have them
  // For the first lock of each served call: the nodes that have executed its release, until a majority has.
  std::map<Token, core::NodeSet> releases_;
  int served_ = 0;    // while the flood is measured
  int released_ = 0;  // likewise
  const Process* newcomer_ = nullptr;
  int newcomer_served_ = 0;  // likewise
};

}  // namespace redlock::sim
