// Finds a client's local queues by name or id. Most names have only one caller at a time, so a queue's memory
// is reused for other names.
//
// An overloaded client has tens of thousands of queues, each for one wait. Cache misses in std::unordered_map
// would then cost more than anything else, so the index is a flat table with linear probing.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>
#include <vector>

#include "lock/client/calls/local_queue.h"

namespace redlock::client {

class LocalQueues {
 public:
  // Creates the queue if there is none.
  LocalQueue& of(std::string_view name);
  [[nodiscard]] LocalQueue* find(std::string_view name) const;
  [[nodiscard]] LocalQueue* find(CallId id) {
    auto* entry = slots_.find(id.slot, id.generation);
    return entry != nullptr ? &entry->value : nullptr;
  }
  [[nodiscard]] LocalQueue& at(std::uint32_t slot) { return slots_.at(slot).value; }
  void erase(LocalQueue& queue);
  void check_invariants();

 private:
  struct Cell {
    LocalQueue* queue = nullptr;
    std::uint32_t hash = 0;
  };

  [[nodiscard]] std::size_t wrap(std::size_t index) const { return index & (cells_.size() - 1); }
  // Returns the cell with this name, or the empty one where it belongs.
  [[nodiscard]] std::size_t index_of(std::string_view name, std::uint32_t hash) const;
  void grow();

  Slots<LocalQueue> slots_;
  std::vector<Cell> cells_ = std::vector<Cell>(8);  // a power of two, of which at most half are used
};

}  // namespace redlock::client
