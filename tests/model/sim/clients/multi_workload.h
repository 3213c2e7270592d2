// The callers of one simulated process that take several locks at once. They exist only with `sim_run
// --several` or `--ring`, alongside the callers of workload.h. They have random numbers of their own, so that
// the other callers make the same choices as without them.
//
// With `--ring`, the callers of all processes are numbered. Caller i takes the locks i and i+1, modulo the
// number of locks, again and again.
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

class MultiWorkload {
 public:
  MultiWorkload(World& world, Observer& observer, Process& process);

  void start();
  // Releases all leases and makes no new calls. In a ring, each caller first takes its locks as often as
  // planned.
  void wind_down();
  void close();
  // Whether all calls are answered and no caller holds a lock.
  [[nodiscard]] bool idle() const;

 private:
  struct Actor {
    client::CallId call;
    std::vector<std::string> names;
    std::vector<Token> tokens;
    core::Millis ttl{0};
    bool holds = false;
    int calls = 0;
    std::uint64_t turn = 0;   // changes with each call, so that actions planned for older calls are ignored
    std::uint64_t waits = 0;  // the call's number in the list of waiting calls (verify/crossings.h)
  };

  void think(std::size_t who);
  void acquire(std::size_t who);
  void on_granted(std::size_t who, const client::Granted& grant, core::Millis min_validity);
  void extend(std::size_t who);
  void release(std::size_t who);
  void detach(std::size_t who);
  void cancel(std::size_t who);
  [[nodiscard]] std::vector<std::string> draw_names(std::size_t who);
  [[nodiscard]] AcquireOptions draw_options();
  verify::Calls::Id begin(const std::string& what, std::optional<core::Micros> bound);
  void answered(verify::Calls::Id id);
  void later(core::Micros delay, std::size_t who, void (MultiWorkload::*what)(std::size_t));
  template <class Fn>
  void each_token(std::size_t who, Fn&& fn) {
    for (const Token token : actors_[who].tokens) fn(token);
  }

  World& world_;
  Observer& observer_;
  Process& process_;
  Dice dice_;
  std::vector<Actor> actors_;
  bool winding_down_ = false;
  core::Micros last_try_{0};
  bool wound_down_ = false;
  std::uint64_t open_ = 0;
};

}  // namespace redlock::sim
