// The memory of one Lua state. It knows all of its blocks, so it can free a state that was interrupted at any
// instruction, which lua_close() could not.
#pragma once

#include <cstddef>

namespace redlock::agent {

class Heap {
 public:
  // Freeing and shrinking never hit this limit.
  static constexpr std::size_t kMaxBytes = 8U << 20U;

  Heap() = default;
  Heap(const Heap&) = delete;
  Heap& operator=(const Heap&) = delete;
  ~Heap() { clear(); }

  // A lua_Alloc. `self` is the Heap.
  static void* allocate(void* self, void* memory, std::size_t old_size, std::size_t size);
  void clear();

  [[nodiscard]] std::size_t used() const { return used_; }
  // All bytes that were ever allocated.
  [[nodiscard]] std::size_t allocated() const { return allocated_; }

 private:
  // Precedes each block.
  struct alignas(std::max_align_t) Header {
    Header* previous;
    Header* next;
  };

  void* resize(void* memory, std::size_t old_size, std::size_t size);

  Header blocks_{&blocks_, &blocks_};  // a circular list
  std::size_t used_ = 0;
  std::size_t allocated_ = 0;
};

}  // namespace redlock::agent
