// Counts what the hot path costs, instead of timing it: allocations, clock readings, bytes in use. The
// program replaces malloc and clock_gettime to count their calls. Its clocks move only when let_pass() is
// called, so every run gives the same counts.
#pragma once

#include <cstdint>

#include "lock/core/base/time.h"

namespace redlock::cost {

struct Counters {
  std::int64_t allocations = 0;
  std::int64_t bytes_in_use = 0;
  std::int64_t clock_readings = 0;  // reading an instant takes two
};

Counters counters();
// Moves the clocks.
void let_pass(core::Micros time);
core::Micros clock();

}  // namespace redlock::cost
