// Runs of routine operation: the network of routine_network.h, a load below the nodes' capacity, and services
// that are redeployed. Requests come in bursts and streams, with various waits and TTLs, mostly just when
// something happens to the network. No lease may be lost, and routine_checker.h has the rules for calls.
#pragma once

#include <deque>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "agent/keeper/operations/operations.h"
#include "tests/model/sim/clients/observer.h"
#include "tests/model/sim/clients/process.h"
#include "tests/model/sim/routine/routine_checker.h"
#include "tests/model/sim/routine/routine_network.h"
#include "tests/support/verify/one_redis.h"

namespace redlock::sim {

class Routine {
 public:
  // A process that runs the library, or an agent.
  struct Instance {
    Process* process = nullptr;
    keeper::Operations* agent = nullptr;
    core::Micros started{0};
    int busy = 0;  // calls that wait for their locks or have them
    bool is_retired = false;
  };

  Routine(World& world, Observer& observer, std::vector<std::unique_ptr<Server>>& servers,
          std::function<Instance()> start_instance);

  void plan();
  [[nodiscard]] bool idle() const;
  // Reports the violations to the observer, at the end of the run.
  RoutineResult check();

 private:
  // What the requests of one burst or stream have in common.
  struct Traffic {
    enum class Kind : std::uint8_t { own_names, pairs, readers, permits, few_names };
    Kind kind = Kind::own_names;
    std::vector<AcquireOptions> options{};  // each request has one of them
    core::Micros hold_max{0};
    int id = 0;
  };

  void deploy(std::size_t service);
  void close_if_drained(Instance& instance);
  void plan_traffic(core::Micros at);
  [[nodiscard]] AcquireOptions draw_options(core::Micros at);
  [[nodiscard]] core::LockRequest draw_request(const Traffic& traffic);
  void arrive(std::size_t service, core::Micros at, const core::LockRequest& request, core::Micros hold);
  void end(Instance& instance, RoutineCall& call);
  [[nodiscard]] core::Micros end_of_hold(const RoutineCall& call, core::Micros hold) const;

  void acquire(Instance& instance, RoutineCall& call, core::Micros hold);
  void take(Instance& instance, RoutineCall& call, core::Micros hold);
  void keep(Instance& instance, RoutineCall& call, core::Micros until);
  void command(Instance& instance, RoutineCall& call, verify::Command::Kind kind,
               std::function<void(bool is_yes)> then);

  World& world_;
  Observer& observer_;
  std::function<Instance()> start_instance_;
  Dice dice_;
  RoutineNetwork network_;
  std::deque<Instance> instances_;
  std::vector<Instance*> services_;  // the instance of each that gets new requests
  std::deque<RoutineCall> calls_;
  int names_ = 0;
};

}  // namespace redlock::sim
