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
    if (key.slot >= positions_of(key).size()) positions_of(key).resize(key.slot + 1, kNotSet);
    const std::uint32_t position = positions_of(key)[key.slot];
    if (position == kNotSet) {
      heap_.emplace_back();
      sift({at, key}, heap_.size() - 1);
    } else if (heap_[position].at != at) {
      sift({at, key}, position);
    }
  }

  void clear(TimerKey key) {
    if (key.slot >= positions_of(key).size()) return;
    const std::uint32_t hole = std::exchange(positions_of(key)[key.slot], kNotSet);
    if (hole == kNotSet) return;
    const Timer last = heap_.back();
    heap_.pop_back();
    if (hole < heap_.size()) sift(last, hole);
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
  static constexpr std::uint32_t kNotSet = std::numeric_limits<std::uint32_t>::max();

  std::vector<std::uint32_t>& positions_of(TimerKey key) {
    return positions_[static_cast<std::size_t>(key.machine)];
  }

  void store(Timer timer, std::size_t position) {
    heap_[position] = timer;
    positions_of(timer.key)[timer.key.slot] = static_cast<std::uint32_t>(position);
  }

  // Moves the hole up or down until the timer fits into it.
  void sift(Timer timer, std::size_t hole) {
    for (; hole > 0 && timer.at < heap_[(hole - 1) / 2].at; hole = (hole - 1) / 2)
      store(heap_[(hole - 1) / 2], hole);
    for (std::size_t child = 2 * hole + 1; child < heap_.size(); child = 2 * hole + 1) {
      if (child + 1 < heap_.size() && heap_[child + 1].at < heap_[child].at) ++child;
      if (heap_[child].at >= timer.at) break;
      store(heap_[child], std::exchange(hole, child));
    }
    store(timer, hole);
  }

  std::vector<Timer> heap_;
  std::vector<std::uint32_t> positions_[kMachines];  // indexed by machine type and slot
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
