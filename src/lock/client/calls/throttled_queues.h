// The local queues that wait for room in the send window (docs/internals/waiting.md, "The send window").
//
// They start in the order of their calls. But under lasting overload, the oldest call is always about to time
// out. So a queue becomes *stale* when half of the wait has passed, or sooner on slow nodes. Stale queues
// start only while no others wait, and the newest first.
#pragma once

#include <cstdint>
#include <map>
#include <utility>

#include "lock/client/calls/local_queue.h"
#include "lock/client/nodes/context.h"

namespace redlock::client {

class ThrottledQueues {
 public:
  explicit ThrottledQueues(const Context& context) : context_(context) {}

  // Returns true if the idle queue may ask the nodes for `call` now. Otherwise, throttles it.
  [[nodiscard]] bool admit(LocalQueue& queue, const Call& call);
  // Makes a throttled queue idle again.
  void remove(LocalQueue& queue);
  // Returns the queue whose turn has come, or null. admit() then accepts its call.
  [[nodiscard]] LocalQueue* next();
  [[nodiscard]] bool empty() const { return fresh_.empty() && stale_.empty(); }

 private:
  using Position = std::pair<std::uint64_t, std::uint32_t>;  // the call's order, and the queue's slot
  using Queues = std::map<Position, LocalQueue*>;

  [[nodiscard]] LocalQueue* find_next();
  [[nodiscard]] LocalQueue* find_remaining_part() const;
  [[nodiscard]] bool has_room(const LocalQueue& queue, core::Instant now) const;

  const Context& context_;
  Queues fresh_;
  Queues stale_;
  const LocalQueue* chosen_ = nullptr;  // by the latest next()
  // The order of the latest call that was admitted. If it is for several locks, all its parts may follow.
  std::uint64_t admitted_ = 0;
};

}  // namespace redlock::client
