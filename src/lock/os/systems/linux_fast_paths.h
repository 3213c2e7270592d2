// Faster replacements for generic.h, which only Linux has. Include lock/os/system.h instead of this header.
#pragma once

#include <linux/futex.h>
#include <sys/eventfd.h>
#include <sys/syscall.h>
#include <unistd.h>
#include <uv.h>

#include <atomic>
#include <cerrno>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <ctime>
#include <limits>

// Null unless the process contains ThreadSanitizer's runtime.
extern "C" [[gnu::weak, gnu::visibility("default")]] void __tsan_release(void* address);
extern "C" [[gnu::weak, gnu::visibility("default")]] void __tsan_acquire(void* address);

namespace redlock::os {

// Whether a thread of the application may run the event loop (lock/api/blocking/loop_turns.h).
inline constexpr bool kCanLendLoop = true;

// Lets any thread wake an event loop. Unlike a uv_async_t, it may be signalled after the loop has been
// closed.
class LoopSignal {
 public:
  LoopSignal() = default;
  ~LoopSignal() {
    if (descriptor_ >= 0) ::close(descriptor_);
  }
  LoopSignal(const LoopSignal&) = delete;
  LoopSignal& operator=(const LoopSignal&) = delete;

  // Call this first. After signal(), the loop calls the method until clear(). Returns 0 or libuv's error.
  template <auto Method, class Object>
  int watch(uv_loop_t* loop, Object& object) {
    descriptor_ = ::eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
    if (descriptor_ < 0) return uv_translate_sys_error(errno);
    if (const int status = uv_poll_init(loop, &poll_, descriptor_); status != 0) return status;
    poll_.data = &object;
    return uv_poll_start(&poll_, UV_READABLE, [](uv_poll_t* poll, int, int) noexcept {
      (static_cast<Object*>(poll->data)->*Method)();
    });
  }
  // Call this on the loop, which must run once more before this object is destroyed.
  void unwatch() {
    if (poll_.data != nullptr) uv_close(reinterpret_cast<uv_handle_t*>(&poll_), nullptr);
    poll_.data = nullptr;
  }

  void signal() const noexcept {
    while (::eventfd_write(descriptor_, 1) < 0 && errno == EINTR) {
    }
  }
  void clear() const noexcept {
    eventfd_t count = 0;
    while (::eventfd_read(descriptor_, &count) < 0 && errno == EINTR) {
    }
  }

 private:
  int descriptor_ = -1;
  uv_poll_t poll_{};
};

// ---- a futex: a thread sleeps as long as a number has a given value, and another one changes it and wakes
// it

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

// For lists of records that another thread has written: loading the next one while the current one is handled
// hides most cache misses. The range need not be valid memory.
inline void prefetch(const void* at, std::ptrdiff_t from, std::ptrdiff_t to) noexcept {
  constexpr std::ptrdiff_t kCacheLine = 64;
  for (; from < to; from += kCacheLine)  // NOLINTNEXTLINE(performance-no-int-to-ptr)
    __builtin_prefetch(reinterpret_cast<const void*>(reinterpret_cast<std::intptr_t>(at) + from), 1);
}

// ---- hints for ThreadSanitizer
//
// It cannot see synchronization by atomics if only the application is instrumented. Without these hints, it
// reports a race for everything that one thread hands to another. In an instrumented library, they would only
// hide our own bugs.
#ifdef __SANITIZE_THREAD__
inline constexpr bool kNeedsSanitizerHints = false;
#else
inline constexpr bool kNeedsSanitizerHints = true;
#endif

// Call this before the operation that publishes data.
inline void happens_before(const void* object) noexcept {
  if (kNeedsSanitizerHints && __tsan_release != nullptr) __tsan_release(const_cast<void*>(object));
}

// Call this after the operation that receives the data.
inline void happens_after(const void* object) noexcept {
  if (kNeedsSanitizerHints && __tsan_acquire != nullptr) __tsan_acquire(const_cast<void*>(object));
}

}  // namespace redlock::os
