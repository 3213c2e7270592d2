// Makes the clocks of one process run at changing rates, without ever stepping them. Load it with LD_PRELOAD.
//
//   REDLOCK_CLOCK_RATES  one error rate per second of the process's run time, such as "0 0.1 -0.1". After the
//                        last one, the clocks run at the true rate and keep their offset.
//   REDLOCK_CLOCK_RAW    if set, CLOCK_MONOTONIC_RAW is wrong too, as with a faulty oscillator. Otherwise
//                        only CLOCK_REALTIME and CLOCK_BOOTTIME are, as when NTP slews them.
//
// CLOCK_MONOTONIC stays correct, since the events of a chaos run are timed by it.
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

#include <algorithm>
#include <cstdint>
#include <cstdlib>

namespace {

constexpr std::int64_t kSecond = 1'000'000'000;

// Uses the system call, since this library replaces libc's clock_gettime.
std::int64_t true_nanos(clockid_t clock) {
  timespec now{};
  syscall(SYS_clock_gettime, clock, &now);
  return now.tv_sec * kSecond + now.tv_nsec;
}

std::int64_t error_after(std::int64_t elapsed) {
  static const char* const rates = std::getenv("REDLOCK_CLOCK_RATES");
  double error = 0;
  char* end = nullptr;
  for (const char* next = rates; next != nullptr && *next != '\0' && elapsed > 0; next = end) {
    error += std::strtod(next, &end) * static_cast<double>(std::min(elapsed, kSecond));
    elapsed -= kSecond;
  }
  return static_cast<std::int64_t>(error);
}

template <clockid_t kClock>
int read_wrong(timespec* now) {
  static const std::int64_t start = true_nanos(kClock);
  std::int64_t nanos = true_nanos(kClock);
  nanos += error_after(nanos - start);
  *now = {.tv_sec = nanos / kSecond, .tv_nsec = nanos % kSecond};
  return 0;
}

// Reads each clock once when the process starts, so that all change their rate at the same time.
[[gnu::constructor]] void start_clocks() {
  timespec now{};
  for (const clockid_t clock : {CLOCK_REALTIME, CLOCK_BOOTTIME, CLOCK_MONOTONIC_RAW})
    clock_gettime(clock, &now);
}

}  // namespace

extern "C" int clock_gettime(clockid_t clock, timespec* now) noexcept {
  static const bool raw = std::getenv("REDLOCK_CLOCK_RAW") != nullptr;
  if (clock == CLOCK_REALTIME) return read_wrong<CLOCK_REALTIME>(now);
  if (clock == CLOCK_BOOTTIME) return read_wrong<CLOCK_BOOTTIME>(now);
  if (clock == CLOCK_MONOTONIC_RAW && raw) return read_wrong<CLOCK_MONOTONIC_RAW>(now);
  return static_cast<int>(syscall(SYS_clock_gettime, clock, now));
}
