// A table of objects, each identified by its slot and generation. The slot is an index, and the generation
// counts how often the slot was used. So finding an object takes one array access, and an outdated identifier
// finds nothing. Slots are reused, so that no memory is allocated in normal operation.
//
// A type can have a member recycle(), which resets an object for the next use of its slot. It can keep memory
// that the object's members have allocated.
#pragma once

#include <cstdint>
#include <memory>
#include <vector>

namespace redlock::client {

template <class T>
class Slots {
 public:
  struct Entry {
    std::uint32_t slot = 0;
    std::uint32_t generation = 1;
    bool used = false;
    T value{};
  };

  Entry& add() {
    if (free_.empty()) {
      entries_.push_back(std::make_unique<Entry>());
      entries_.back()->slot = static_cast<std::uint32_t>(entries_.size() - 1);
      free_.push_back(entries_.back()->slot);
    }
    Entry& entry = *entries_[free_.back()];
    free_.pop_back();
    entry.used = true;
    ++used_;
    return entry;
  }

  // Returns the object that currently uses the slot, whatever its generation.
  [[nodiscard]] Entry* find(std::uint32_t slot) {
    return slot < entries_.size() && entries_[slot]->used ? entries_[slot].get() : nullptr;
  }
  [[nodiscard]] Entry* find(std::uint32_t slot, std::uint32_t generation) {
    if (slot >= entries_.size()) return nullptr;
    Entry& entry = *entries_[slot];
    return entry.used && entry.generation == generation ? &entry : nullptr;
  }

  // Returns the object that uses the slot. There must be one.
  [[nodiscard]] Entry& at(std::uint32_t slot) { return *entries_[slot]; }

  // Calls `fn` for the object that currently uses the slot, whatever its generation. Does nothing if the slot
  // is free.
  template <class Fn>
  void each_at(std::uint32_t slot, Fn&& fn) {
    if (slot < entries_.size() && entries_[slot]->used) fn(*entries_[slot]);
  }

  void remove(Entry& entry) {
    if constexpr (requires(T & value) { value.recycle(); }) {
      entry.value.recycle();
    } else {
      entry.value = T{};
    }
    entry.used = false;
    ++entry.generation;
    free_.push_back(entry.slot);
    --used_;
  }

  [[nodiscard]] std::size_t size() const { return used_; }

  // Calls `fn` for each object. `fn` may remove the object that it gets, and may add others. `each` may skip
  // those that are added.
  template <class Fn>
  void each(Fn&& fn) {
    for (std::size_t i = 0, n = entries_.size(); i < n && used_ > 0; ++i)
      if (entries_[i]->used) fn(*entries_[i]);
  }

 private:
  std::vector<std::unique_ptr<Entry>> entries_;
  std::vector<std::uint32_t> free_;
  std::size_t used_ = 0;
};

}  // namespace redlock::client
