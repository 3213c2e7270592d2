// What linux_fast_paths.h describes, made of libuv and the standard library. Include lock/os/system.h instead
// of this header.
#pragma once

#include <uv.h>

#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <utility>

#include "lock/os/bell.h"

namespace redlock::os {

// That saves two context switches per lock, but needs the size of the caller's stack, and precise sleeps.
inline constexpr bool kCanLendLoop = false;

// The method is called once for one or more signals. That suffices because the loop is never lent.
class LoopSignal {
 public:
  template <auto Method, class Object>
  int watch(uv_loop_t* loop, Object& object) {
    bell_ = make_bell(loop, [&object] { (object.*Method)(); });
    is_watched_ = true;
    return 0;
  }
  void unwatch() {
    if (std::exchange(is_watched_, false)) bell_->close([] {});
  }
  void signal() const noexcept { bell_->ring(); }
  static void clear() noexcept {}

 private:
  std::shared_ptr<Bell> bell_;
  bool is_watched_ = false;
};

// These ignore `bits`, so more threads wake than necessary.
void futex_wait(std::atomic<int>& number, int seen, std::uint32_t bits = 0) noexcept;
bool futex_wait_until(std::atomic<int>& number, int seen, std::chrono::steady_clock::time_point end) noexcept;
void futex_wake(std::atomic<int>& number, std::uint32_t bits = 0) noexcept;

inline void prefetch(const void* /*at*/, std::ptrdiff_t /*from*/, std::ptrdiff_t /*to*/) noexcept {}

inline void happens_before(const void* /*object*/) noexcept {}
inline void happens_after(const void* /*object*/) noexcept {}

}  // namespace redlock::os
