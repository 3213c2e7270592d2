// The two operations of a futex: a thread sleeps as long as a number has a given value, and another thread
// changes the number and wakes it.
#pragma once

#include <linux/futex.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <atomic>
#include <cerrno>
#include <chrono>
#include <cstdint>
#include <ctime>
#include <limits>

namespace redlock::os {

static_assert(sizeof(std::atomic<int>) == sizeof(int) && std::atomic<int>::is_always_lock_free);

// Sleeps if `number` is `seen`. May return too early: after a signal, or after a wake-up for another object
// that was at the same address. `bits` limits who can wake the thread.
inline void futex_wait(std::atomic<int>& number, int seen,
                       std::uint32_t bits = FUTEX_BITSET_MATCH_ANY) noexcept {
  ::syscall(SYS_futex, &number, FUTEX_WAIT_BITSET_PRIVATE, seen, nullptr, nullptr, bits);
}

// Like futex_wait(), until `end` at most. Returns true if that time has come.
inline bool futex_wait_until(std::atomic<int>& number, int seen,
                             std::chrono::steady_clock::time_point end) noexcept {
  constexpr std::int64_t kSecond = 1'000'000'000;
  const std::int64_t time = std::chrono::nanoseconds(end.time_since_epoch()).count();
  const timespec until{time / kSecond, time % kSecond};
  return ::syscall(SYS_futex, &number, FUTEX_WAIT_BITSET_PRIVATE, seen, &until, nullptr,
                   FUTEX_BITSET_MATCH_ANY) != 0 &&
         errno == ETIMEDOUT;
}

// Wakes the threads that sleep on `number` with any of these bits.
inline void futex_wake(std::atomic<int>& number, std::uint32_t bits = FUTEX_BITSET_MATCH_ANY) noexcept {
  ::syscall(SYS_futex, &number, FUTEX_WAKE_BITSET_PRIVATE, std::numeric_limits<int>::max(), nullptr, nullptr,
            bits);
}

}  // namespace redlock::os
