// Injects the faults of a simulated run, such as crashes and partitions. Draws at random when each one
// happens, which node or process it affects, and how long it lasts. Each fault has its own random numbers. So
// if one fault is left out, the others do not change.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "tests/model/sim/clients/process.h"
#include "tests/model/sim/nodes/server.h"
#include "tests/model/sim/world/world.h"

namespace redlock::sim {

class Faults {
 public:
  Faults(World& world, std::vector<std::unique_ptr<Server>>& servers,
         std::vector<std::unique_ptr<Process>>& processes, std::function<void()> add_process)
      : world_(world),
        servers_(servers),
        processes_(processes),
        add_process_(std::move(add_process)),
        dice_(world.dice_for(World::Luck::fault, 0)) {}

  void plan();
  // The faults that happened, each by its kind and its number, such as crash.0.
  [[nodiscard]] const std::vector<std::string>& happened() const { return happened_; }

 private:
  struct Kind;
  static const Kind kKinds[];
  void repeat(const Kind& kind, std::uint64_t nth);
  core::Micros outage();
  Server& any_server();
  Process& any_process() { return *processes_[dice_.below(processes_.size())]; }
  void replace_after(core::Micros delay);
  void creep();

  void cut();
  void partition();
  void crash();
  void stall();
  void pause();
  void death();
  void save();
  void forget();
  void power_failure();
  void demote();
  void attach();
  void evict();
  void restart_all();
  void step();
  void slew();
  void slow();
  void freeze();
  void end_subscriptions();
  void silence();
  void lose_minority();
  void lag();

  core::Micros next_lag_{0};
  core::Micros next_restart_{0};
  World& world_;
  std::vector<std::unique_ptr<Server>>& servers_;
  std::vector<std::unique_ptr<Process>>& processes_;
  std::function<void()> add_process_;
  Dice dice_;  // random numbers of the fault that is being drawn
  std::vector<std::string> happened_;
};

}  // namespace redlock::sim
