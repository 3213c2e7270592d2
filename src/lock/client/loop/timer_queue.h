// Decides which state machine the client wakes next. The timers are in binary heaps that know the position of
// each timer, so a timer can be moved or cleared without leaving an old entry behind. This matters because a
// busy client sets tens of thousands of timers a second, and moves or clears nearly all of them before they
// fire.
//
// The client reads two clocks, CLOCK_BOOTTIME and CLOCK_MONOTONIC_RAW (lock/core/base/time.h). There is one
// heap for each. A deadline has passed as soon as one of the clocks has reached it (rule S2 in
// docs/internals/protocol.md). The clocks may diverge after a timer is set, so the order of the timers can
// differ between them.
#pragma once

#include <cstddef>
#include <cstdint>
#include <limits>
#include <optional>
#include <utility>
#include <vector>

#include "lock/client/interface/host.h"
#include "lock/core/base/time.h"

namespace redlock::client {

// Identifies a timer by its state machine. Each state machine has at most one timer.
struct TimerKey {
  Machine machine = Machine::session;
  std::uint32_t slot = 0;
};

template <core::Micros core::Instant::*kClock>
class TimerHeap {
 public:
  void set(TimerKey key, core::Micros at) {
    std::size_t& position = position_of(key);
    if (position == kNotSet) {
      position = heap_.size();
      heap_.push_back({at, key});
      up(heap_.size() - 1);
    } else if (heap_[position].at != at) {
      heap_[position].at = at;
      down(up(position));
    }
  }

  void clear(TimerKey key) {
    std::size_t& position = position_of(key);
    if (position == kNotSet) return;
    const std::size_t hole = position;
    position = kNotSet;
    if (hole + 1 != heap_.size()) {
      heap_[hole] = heap_.back();
      position_of(heap_[hole].key) = hole;
      heap_.pop_back();
      down(up(hole));
    } else {
      heap_.pop_back();
    }
  }

  [[nodiscard]] bool empty() const { return heap_.empty(); }
  [[nodiscard]] core::Micros first_at() const { return heap_.front().at; }
  [[nodiscard]] TimerKey first_key() const { return heap_.front().key; }
  [[nodiscard]] bool due(core::Instant now) const {
    return !heap_.empty() && heap_.front().at <= now.*kClock;
  }

 private:
  struct Timer {
    core::Micros at;
    TimerKey key;
  };
  static constexpr std::size_t kNotSet = std::numeric_limits<std::size_t>::max();

  std::size_t& position_of(TimerKey key) {
    auto& positions = positions_[static_cast<std::size_t>(key.machine)];
    if (key.slot >= positions.size()) positions.resize(key.slot + 1, kNotSet);
    return positions[key.slot];
  }

  [[nodiscard]] bool before(std::size_t a, std::size_t b) const { return heap_[a].at < heap_[b].at; }

  void exchange(std::size_t a, std::size_t b) {
    std::swap(heap_[a], heap_[b]);
    position_of(heap_[a].key) = a;
    position_of(heap_[b].key) = b;
  }

  std::size_t up(std::size_t i) {
    while (i > 0 && before(i, (i - 1) / 2)) {
      exchange(i, (i - 1) / 2);
      i = (i - 1) / 2;
    }
    return i;
  }

  void down(std::size_t i) {
    for (;;) {
      std::size_t least = i;
      for (const std::size_t child : {2 * i + 1, 2 * i + 2})
        if (child < heap_.size() && before(child, least)) least = child;
      if (least == i) return;
      exchange(i, least);
      i = least;
    }
  }

  std::vector<Timer> heap_;
  std::vector<std::size_t> positions_[kMachines];  // indexed by machine type and slot
};

class TimerQueue {
 public:
  using Key = TimerKey;

  void set(Key key, core::Instant at) {
    boot_.set(key, at.boot);
    raw_.set(key, at.raw);
  }
  void clear(Key key) {
    boot_.clear(key);
    raw_.clear(key);
  }

  [[nodiscard]] bool empty() const { return boot_.empty(); }
  // The earliest deadline on each clock. The two may belong to different timers. The queue must not be empty.
  [[nodiscard]] core::Instant first_at() const { return {boot_.first_at(), raw_.first_at()}; }
  // Returns a timer whose deadline has passed, if there is one.
  [[nodiscard]] std::optional<Key> due(core::Instant now) const {
    if (boot_.due(now)) return boot_.first_key();
    if (raw_.due(now)) return raw_.first_key();
    return std::nullopt;
  }

 private:
  TimerHeap<&core::Instant::boot> boot_;
  TimerHeap<&core::Instant::raw> raw_;
};

}  // namespace redlock::client
