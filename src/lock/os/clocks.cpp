// No other file reads the clocks for leases, timeouts and fencing tokens. Linux needs no system call for
// that, so each reading takes only about 20 ns.
#include "lock/os/clocks.h"

#include <time.h>
#include <uv.h>

#include "lock/core/base/assert.h"

namespace redlock::os {
namespace {

core::Micros read(clockid_t clock) {
  timespec now{};
  REDLOCK_ASSERT(clock_gettime(clock, &now) == 0);  // no lease is safe without clocks
  return std::chrono::seconds(now.tv_sec) +
         std::chrono::duration_cast<core::Micros>(std::chrono::nanoseconds(now.tv_nsec));
}

}  // namespace

core::Instant read_clocks() {
  return {read(CLOCK_BOOTTIME), read(CLOCK_MONOTONIC_RAW)};
}

core::Micros wall_clock() {
  return read(CLOCK_REALTIME);
}

core::Micros transport_clock() {
  return std::chrono::duration_cast<core::Micros>(std::chrono::nanoseconds(uv_hrtime()));
}

std::uint64_t timer_ms(core::Micros left) {
  return left <= core::Micros{0} ? 0 : static_cast<std::uint64_t>((left.count() + 999) / 1000);
}

}  // namespace redlock::os
