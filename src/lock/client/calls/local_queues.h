// Finds a client's local queues by name or id. Most names have only one caller at a time, so a queue's memory
// is reused for other names.
#pragma once

#include <cstdint>
#include <string_view>

#include "lock/client/calls/local_queue.h"

namespace redlock::client {

class LocalQueues {
 public:
  // Creates the queue if there is none.
  LocalQueue& of(std::string_view name) {
    const HashedName hashed(name);
    if (LocalQueue* const known = find(hashed)) return *known;
    auto& entry = slots_.add();
    entry.value.id = {entry.slot, entry.generation};
    entry.value.item = {Backlog::Item::Kind::queue, entry.slot};
    entry.value.name = name;
    entry.value.hash = hashed.hash;
    index_.add(entry.value);
    return entry.value;
  }
  [[nodiscard]] LocalQueue* find(HashedName name) const { return index_.find(name); }
  [[nodiscard]] LocalQueue* find(std::string_view name) const { return find(HashedName(name)); }
  [[nodiscard]] LocalQueue* find(CallId id) {
    auto* entry = slots_.find(id.slot, id.generation);
    return entry != nullptr ? &entry->value : nullptr;
  }
  [[nodiscard]] LocalQueue& at(std::uint32_t slot) { return slots_.at(slot).value; }
  void erase(LocalQueue& queue) {
    REDLOCK_ASSERT(!queue.item.is_throttled());
    index_.remove(queue);
    slots_.remove(slots_.at(queue.id.slot));
  }
  void check_invariants() {
    slots_.each([this](const auto& entry) {
      REDLOCK_ASSERT(find(entry.value.name) == &entry.value);
      entry.value.check_invariants();
    });
  }

 private:
  Slots<LocalQueue> slots_;
  NameIndex<LocalQueue> index_;
};

}  // namespace redlock::client
