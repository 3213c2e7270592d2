// A clock as a simulated process or node reads it. It differs from the simulation's own time, called true
// time, by an offset and a rate error. It can be set (step), change its rate (slew) and stop. A change does
// not affect earlier readings.
#pragma once

#include <cstdint>

#include "lock/core/base/time.h"

namespace redlock::sim {

struct SkewedClock {
  core::Micros offset{0};
  std::int64_t ppm = 0;  // rate error in parts per million; above 0 the clock is fast

  [[nodiscard]] core::Micros read(core::Micros truth) const {
    return offset + truth + core::Micros{floor_div(truth.count() * ppm, 1000000)};
  }
  // Returns the first true time at which the clock shows `reading` or more.
  [[nodiscard]] core::Micros when(core::Micros reading) const {
    const auto target = (reading - offset).count();
    core::Micros at{floor_div(target * 1000000, 1000000 + ppm) - 2};
    while (read(at) < reading) at += core::Micros{1};
    return at;
  }

  void step(core::Micros by) { offset += by; }
  // Changes the clock's rate from the true time `truth` on. The reading does not jump.
  void slew(core::Micros truth, std::int64_t to_ppm) {
    const auto reading = read(truth);
    ppm = to_ppm;
    offset += reading - read(truth);
  }
  // Simulates a clock that stands still for `how_long`, from the true time `from` on. Sets the clock back at
  // once by the time that it will lose. So do not read the clock before `from + how_long`.
  void stand_still(core::Micros from, core::Micros how_long) { offset += read(from) - read(from + how_long); }

 private:
  static std::int64_t floor_div(std::int64_t a, std::int64_t b) {
    return a / b - ((a % b != 0 && (a < 0) != (b < 0)) ? 1 : 0);
  }
};

// The two clocks of a process: CLOCK_BOOTTIME and CLOCK_MONOTONIC_RAW.
struct ClockPair {
  SkewedClock boot;
  SkewedClock raw;

  [[nodiscard]] core::Instant read(core::Micros truth) const { return {boot.read(truth), raw.read(truth)}; }
  void stand_still(core::Micros from, core::Micros how_long) {
    boot.stand_still(from, how_long);
    raw.stand_still(from, how_long);
  }
  // Returns the true time at which the first of the two clocks reaches `end`.
  [[nodiscard]] core::Micros when(core::Instant end) const {
    return std::min(boot.when(end.boot), raw.when(end.raw));
  }
};

}  // namespace redlock::sim
