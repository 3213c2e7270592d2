// Runs in which many processes compete for locks with default options, and one thing goes wrong. The other
// modes accept any progress; here it is measured (rules L5 and L11). Each process has one caller, which takes
// its locks, works for 50 ms, releases them and starts again.
#pragma once

#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "tests/model/sim/clients/observer.h"
#include "tests/model/sim/clients/process.h"
#include "tests/model/sim/nodes/server.h"
#include "tests/model/sim/world/world.h"

namespace redlock::sim {

class Contention {
 public:
  Contention(World& world, Observer& observer, std::vector<std::unique_ptr<Server>>& servers,
             std::function<Process&()> add_process);

  // Starts the processes, and schedules the fault.
  void plan();
  [[nodiscard]] bool idle() const { return busy_ == 0; }
  // Reports violations to the observer, at the end of the run.
  void check();

 private:
  struct Role {
    std::string group;  // the grants of a group are counted together
    std::vector<std::string> names;
    core::Sharing sharing = core::Sharing::exclusive;
    core::Micros begins{0};
    core::Micros holds_until{0};  // if set, the caller takes its locks only once
  };
  struct Caller {
    Process* process = nullptr;
    Role role;
    client::CallId lease{};
    std::vector<Token> tokens{};  // empty unless it has its locks
  };

  void plan_hung_node();
  void plan_long_holders();
  void plan_frozen_host();
  void add_competitors();
  Process& add(Role role);
  void acquire(Caller& caller);
  void on_granted(Caller& caller, const client::Granted& grant);
  void release(Caller& caller);
  void check_spread();
  void check_stalls(const std::string& group, core::Micros limit);

  World& world_;
  Observer& observer_;
  std::vector<std::unique_ptr<Server>>& servers_;
  std::function<Process&()> add_process_;
  Dice dice_;
  std::deque<Caller> callers_;
  int busy_ = 0;  // callers that wait for their locks or have them
  core::Micros fault_at_{0};
  std::map<std::string, std::vector<core::Micros>> grants_;  // by group, from the fault until the calls end
};

}  // namespace redlock::sim
