// Reuses the memory of non-blocking calls, which their callers allocate and the loop thread frees. With
// glibc, both would take the same lock for that, and an overloaded loop would spend much of its time waiting
// for it.
#pragma once

#include <atomic>
#include <cstddef>
#include <memory>
#include <new>
#include <utility>

#include "lock/os/system.h"

#if defined(__has_feature)
#if __has_feature(address_sanitizer)
#define REDLOCK_CHECKS_HEAP
#endif
#endif

namespace redlock::detail {

// For blocks of one size. No thread ever waits here: if the pool is in use, it turns to the heap.
class BlockPool {
 public:
  [[nodiscard]] void* allocate(std::size_t size) {
    void* block = nullptr;
    unless_busy([&] {
      if (first_ == nullptr) return;
      block = std::exchange(first_, first_->next);
      --blocks_;
      os::prefetch(first_, 0, static_cast<std::ptrdiff_t>(size));
    });
    return block != nullptr ? block : ::operator new(size);
  }
  void deallocate(void* block) noexcept {
    unless_busy([&] {
      if (blocks_ == kMaxBlocks) return;
      first_ = ::new (std::exchange(block, nullptr)) Block{first_};
      ++blocks_;
    });
    ::operator delete(block);
  }

 private:
#ifdef REDLOCK_CHECKS_HEAP
  static constexpr int kMaxBlocks = 0;  // reuse would hide a use after free
#else
  static constexpr int kMaxBlocks = 2048;
#endif
  struct Block {
    Block* next;
  };

  template <class Fn>
  void unless_busy(Fn&& fn) {
    if (is_busy_.exchange(true, std::memory_order_acquire)) return;
    os::happens_after(this);
    fn();
    os::happens_before(this);
    is_busy_.store(false, std::memory_order_release);
  }

  std::atomic<bool> is_busy_ = false;
  Block* first_ = nullptr;
  int blocks_ = 0;
};

// For std::allocate_shared(). The pools are never destroyed, since static leases may use them at exit.
template <class T>
struct PoolAllocator {
  using value_type = T;

  PoolAllocator() = default;
  template <class Other>
  PoolAllocator(const PoolAllocator<Other>& /*other*/) {}  // NOLINT: allocators must convert

  [[nodiscard]] T* allocate(std::size_t /*one*/) { return static_cast<T*>(pool.allocate(sizeof(T))); }
  void deallocate(T* block, std::size_t /*one*/) noexcept { pool.deallocate(block); }
  friend bool operator==(const PoolAllocator&, const PoolAllocator&) = default;

  static inline constinit BlockPool pool;
};

template <class T, class... Arguments>
std::shared_ptr<T> make_pooled(Arguments&&... arguments) {
  return std::allocate_shared<T>(PoolAllocator<T>(), std::forward<Arguments>(arguments)...);
}

}  // namespace redlock::detail
