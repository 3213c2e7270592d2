// Runs in which requests for one lock keep arriving, whether or not earlier ones are done, and each has a
// deadline. Callers that wait their turn can never overload a lock, so the other modes cannot show this.
// overload_checker.h judges the result.
#pragma once

#include <deque>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "tests/model/sim/clients/observer.h"
#include "tests/model/sim/clients/overload_checker.h"
#include "tests/model/sim/clients/process.h"
#include "tests/model/sim/nodes/server.h"
#include "tests/model/sim/world/world.h"

namespace redlock::sim {

class Overload {
 public:
  Overload(World& world, Observer& observer, std::vector<std::unique_ptr<Server>>& servers,
           std::function<Process&()> add_process);

  // Starts the processes, and schedules their requests and the faults.
  void plan();
  [[nodiscard]] bool idle() const { return busy_ == 0; }
  // Reports violations to the observer, at the end of the run.
  void check();

 private:
  void plan_faults();
  void plan_rush();
  void arrive_at(int service, core::Micros at);
  void plan_arrivals(int service, core::Micros until, core::Micros mean_gap);
  [[nodiscard]] core::LockRequest draw_request(int service);
  [[nodiscard]] std::vector<std::string> draw_names();
  void arrive(int service);
  void on_granted(Purchase& purchase, const client::Granted& grant);

  World& world_;
  Observer& observer_;
  std::vector<std::unique_ptr<Server>>& servers_;
  std::function<Process&()> add_process_;
  Dice dice_;
  Sale sale_;
  std::vector<Process*> services_;
  std::deque<Purchase> purchases_;
  int busy_ = 0;  // requests that wait for their locks or have them
};

}  // namespace redlock::sim
