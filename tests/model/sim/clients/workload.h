// The callers of one simulated process. Each caller takes a lock, holds it for a while, releases it and
// starts again, with random options for every call. The callers run on the process's event loop, as a user's
// code does.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "lock/client/client.h"
#include "tests/model/sim/clients/observer.h"
#include "tests/model/sim/clients/process.h"
#include "tests/model/sim/world/world.h"

namespace redlock::sim {

class Workload {
 public:
  Workload(World& world, Observer& observer, Process& process);

  void start();
  // Stops new calls and releases all leases. Calls that still wait for a lock continue.
  void wind_down();
  // Takes every lock once and releases it at once. Call this after the last injected fault: then it must
  // succeed.
  void probe();
  // Waits for one lock together with many other processes, and takes it `sections` times.
  void queue(int sections);
  void close();

  // Whether all calls are answered and no caller holds a lock.
  [[nodiscard]] bool idle() const;
  [[nodiscard]] bool queues() const;
  [[nodiscard]] bool closed() const { return closed_; }

 private:
  struct Actor {
    client::CallId call;
    Token token;
    core::Fencing fencing = core::kNoFencing;
    std::string name;
    core::Millis ttl{0};
    bool holds = false;
    int sections = 0;  // how often it still has to take the lock for which queue() waits
    int calls = 0;
    CohortChecker::Call asked;
    LivenessChecker::Id watched = 0;
    // Grows with each call. Actions that were planned for the previous call then see another number, and do
    // nothing.
    std::uint64_t turn = 0;
    std::optional<verify::Calls::Id> cancel;
  };

  void think(std::size_t who);
  void acquire(std::size_t who);
  void on_granted(std::size_t who, const client::Granted& grant, bool is_adopted);
  void plan_hold(std::size_t who);
  void enter_queue(std::size_t who);
  void next_section(std::size_t who);
  void extend(std::size_t who);
  void adopt(std::size_t who);
  void release(std::size_t who);
  void misuse_later(const Actor& former, client::TokenIs secrecy);
  void cancel(std::size_t who);
  [[nodiscard]] client::LeaseEvents events_for(std::size_t who);
  void call(std::size_t who, const std::string& name, const AcquireOptions& options, bool probe,
            std::optional<Token> adopted = std::nullopt, core::Sharing sharing = core::Sharing::exclusive);
  [[nodiscard]] AcquireOptions draw_options();
  void draw_for_cohort(AcquireOptions& options);
  [[nodiscard]] core::Sharing draw_sharing();
  [[nodiscard]] core::Micros due(core::Micros bound) const;
  verify::Calls::Id begin(const std::string& what, std::optional<core::Micros> bound);
  void answered(verify::Calls::Id id);
  void later(core::Micros delay, std::size_t who, void (Workload::*what)(std::size_t));
  [[nodiscard]] std::string any_name();

  World& world_;
  Observer& observer_;
  Process& process_;
  Dice dice_;
  Dice sharing_;  // random numbers for shared locks only, so that they do not change the other choices
  Dice cohorts_;  // the same for leases that pass from caller to caller
  std::vector<Actor> actors_;
  bool winding_down_ = false;
  core::Micros last_try_{0};
  bool wound_down_ = false;  // the process has learned that the run is about to end
  bool closed_ = false;
  bool in_call_ = false;  // the caller is inside a call of the client, which must not call it back now
  std::uint64_t open_ = 0;
};

}  // namespace redlock::sim
