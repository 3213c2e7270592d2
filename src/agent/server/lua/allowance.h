// How much one run of a script or transaction may do. It has steps of its own, which are enough for any work
// on locks, and takes further ones from a budget that all clients share.
//
// A step is one Lua instruction, or a few bytes that a script allocates or passes to a command. Counting them
// stops most endless scripts early, and equally on every machine. CPU time is converted to steps, too, which
// covers all work that nobody counts.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>

#include "agent/server/lua/cpu_ticks.h"

namespace redlock::agent {

class Allowance {
 public:
  // Scripts that take a lock need about 200 steps.
  static constexpr std::int64_t kMaxSteps = 500'000;
  static constexpr std::size_t kStepsOfARun = 20'000;
  static constexpr std::size_t kStepsOfAnArgument = 400;
  static constexpr std::size_t kBytesOfAStep = 32;

  // The CPU time since then. The first tick is free, since even the shortest work may meet one.
  static std::int64_t steps_since(Ticks began) {
    return std::max<Ticks>(cpu_ticks() - began - 1, 0) * kStepsOfATick;
  }

  // `extra` is added to the run's own steps. `spare` is the shared budget, and must outlive this object.
  Allowance(std::size_t extra, std::int64_t& spare)
      : own_(std::min(static_cast<std::int64_t>(kStepsOfARun + extra), kMaxSteps)),
        spare_(spare),
        spare_before_(spare) {}

  [[nodiscard]] std::int64_t max_steps() const { return std::clamp(own_ + spare_before_, own_, kMaxSteps); }
  // A stall may add a tick. Every run survives three, whatever other clients have left of the budget.
  [[nodiscard]] Ticks last_tick() const { return began_ + 2 + max_steps() / kStepsOfATick; }

  // Call this when the run has ended. An interrupted run pays threefold, so a series of them empties the
  // budget and then ends early. What the scripts of a transaction have paid is not paid again.
  void pay(std::int64_t counted_steps, bool was_interrupted) {
    const std::int64_t steps = std::max({own_, counted_steps, steps_since(began_)});
    const std::int64_t price = was_interrupted ? 3 * steps : steps - own_;
    spare_ = std::max(std::min(spare_, spare_before_ - price), -kMaxSteps);
  }

 private:
  // A normal step takes about 10 ns.
  static constexpr std::int64_t kStepsOfATick = kTick / std::chrono::nanoseconds(200);

  const std::int64_t own_;
  std::int64_t& spare_;
  const std::int64_t spare_before_;
  const Ticks began_ = cpu_ticks();
};

}  // namespace redlock::agent
