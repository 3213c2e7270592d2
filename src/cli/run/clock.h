// The clocks of `redlock run` and its warden.
#pragma once

#include <chrono>
#include <ctime>

namespace redlock::cli {

inline std::chrono::milliseconds now(clockid_t clock = CLOCK_BOOTTIME) {
  timespec time{};
  ::clock_gettime(clock, &time);
  return std::chrono::floor<std::chrono::milliseconds>(std::chrono::seconds(time.tv_sec) +
                                                       std::chrono::nanoseconds(time.tv_nsec));
}

}  // namespace redlock::cli
