#include "agent/server/lua/heap.h"

#include <cstdlib>
#include <utility>

#include "agent/server/lua/cpu_ticks.h"

namespace redlock::agent {

void* Heap::allocate(void* self, void* memory, std::size_t old_size, std::size_t size) {
  if (memory == nullptr && size == 0) return nullptr;
  uninterrupted([&] { memory = static_cast<Heap*>(self)->resize(memory, old_size, size); });
  return memory;
}

void* Heap::resize(void* memory, std::size_t old_size, std::size_t size) {
  const std::size_t growth = size > old_size ? size - old_size : 0;
  if (growth > kMaxBytes - used_) return nullptr;
  Header* const old = memory == nullptr ? nullptr : static_cast<Header*>(memory) - 1;
  const Header links = old == nullptr ? Header{&blocks_, blocks_.next} : *old;
  if (size == 0) {
    links.previous->next = links.next;
    links.next->previous = links.previous;
    std::free(old);
    used_ -= old_size;
    return nullptr;
  }
  auto* const block = static_cast<Header*>(std::realloc(old, sizeof(Header) + size));
  if (block == nullptr) return nullptr;
  *block = links;
  links.previous->next = links.next->previous = block;
  used_ = used_ - old_size + size;
  allocated_ += growth;
  return block + 1;
}

void Heap::clear() {
  for (Header* block = blocks_.next; block != &blocks_;) std::free(std::exchange(block, block->next));
  blocks_ = {&blocks_, &blocks_};
  used_ = 0;
}

}  // namespace redlock::agent
