// A simple caller that takes one lock again and again. Unlike a Workload, it may run in a process with
// settings of its own, and it keeps its own record of what it got.
#pragma once

#include <string>
#include <vector>

#include "tests/model/sim/clients/process.h"

namespace redlock::sim {

class Caller {
 public:
  struct Plan {
    std::string name;
    AcquireOptions options;
    core::Micros hold{0};
    core::Micros pause{0};
    core::Sharing sharing = core::Sharing::exclusive;
  };
  // When the caller was entitled to work, in true time.
  struct Held {
    core::Micros from;
    core::Micros until;
  };

  Caller(Process& process, Plan plan);

  [[nodiscard]] const std::vector<Held>& held() const { return held_; }
  [[nodiscard]] bool holds_at(core::Micros time) const {
    return process_.alive() && !held_.empty() && held_.back().until > time;
  }
  // Failed calls and lost leases.
  [[nodiscard]] const std::vector<std::string>& errors() const { return errors_; }

 private:
  void acquire_soon();
  void acquire();
  void on_granted(const client::Granted& grant);
  void end_hold();

  Process& process_;
  Plan plan_;
  client::CallId call_;
  bool holds_ = false;
  std::vector<Held> held_;
  std::vector<std::string> errors_;
};

}  // namespace redlock::sim
