// The event loop and the clocks of one simulated process. virtual_loop.cpp replaces the few functions of
// libuv that a client of a database calls, so everything above the driver runs unchanged in virtual time.
#pragma once

#include <uv.h>

#include <algorithm>
#include <deque>
#include <functional>
#include <vector>

#include "tests/model/sim/world/clock.h"
#include "tests/model/sim/world/event_queue.h"
#include "tests/model/sim/world/random.h"

namespace redlock::sim {

// The wall clock at the start of a simulation.
inline constexpr core::Micros kEpoch{1'800'000'000'000'000};

struct VirtualLoop {
  VirtualLoop(EventQueue& queue, Dice& random) : events(queue), dice(random) { handle.data = this; }
  VirtualLoop(const VirtualLoop&) = delete;
  VirtualLoop& operator=(const VirtualLoop&) = delete;
  ~VirtualLoop() = default;
  static VirtualLoop& of(const uv_loop_t* loop) { return *static_cast<VirtualLoop*>(loop->data); }

  // Runs one iteration that begins with `work`.
  void run(const std::function<void()>& work);
  // Does so at `time`, or after the pause if the process is paused then.
  void post(core::Micros time, std::function<void()> work);
  void pause(core::Micros time);
  void run_due();
  [[nodiscard]] core::Micros now() const { return std::max(events.now(), busy_until); }

  EventQueue& events;
  Dice& dice;
  SkewedClock clock{core::Micros{1'000'000'000}};
  bool is_dead = false;
  bool has_seen_tables = false;

  uv_loop_t handle{};
  uv_check_t* check = nullptr;
  bool is_busy = false;  // an idle handle is active
  core::Micros paused_until{0};
  core::Micros busy_until{0};  // reading a clock takes time, so that a loop that waits for the clock ends
  std::deque<std::function<void()>> due;
  std::vector<std::function<void()>> closing;  // called at the end of the iteration
};

}  // namespace redlock::sim
