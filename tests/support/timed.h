// For tests that depend on a real deadline, which no virtual time can replace. The name of their suite ends
// in Timed, so that ctest runs them alone. A machine can still stall, so a meter runs alongside them: a run
// that has missed its deadline is repeated only if the meter saw a stall that explains it.
#pragma once

#include <gtest/gtest.h>

#include <atomic>
#include <chrono>
#include <functional>
#include <list>
#include <thread>

namespace redlock::test {

// On each processor, a thread sleeps for a millisecond at a time, and notes by how much it oversleeps.
class StallMeter {
 public:
  StallMeter();
  // The longest stall so far, including one that still lasts.
  [[nodiscard]] std::chrono::microseconds longest() const;

 private:
  using Clock = std::chrono::steady_clock;
  struct Sleeper {
    std::atomic<Clock::time_point> due{Clock::now()};
    std::atomic<Clock::duration> longest{};
    std::jthread thread;
  };
  std::list<Sleeper> sleepers_;
};

// Runs `body`, which returns whether everything happened in time. `margin` is the longest stall that the body
// can bear. After a longer one, a late run is repeated, up to five runs in all, with a line in the output.
//
// Assertions inside the body are never repeated: use them for all that must hold on any machine.
testing::AssertionResult in_time(std::chrono::milliseconds margin, const std::function<bool()>& body);

}  // namespace redlock::test
