// The local queues that wait for room in the send window (docs/internals/waiting.md, "The send window").
//
// Calls with similar waits share a *lane*. The lanes take turns, so that a batch job does not block urgent
// calls. Within a lane, queues start in the order of their calls. But under lasting overload, the oldest call
// is always about to time out. So the newest queue starts first while the oldest is *stale*: half of its wait
// has passed, or less on slow nodes.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <utility>
#include <vector>

#include "lock/client/calls/local_queue.h"
#include "lock/client/nodes/context.h"

namespace redlock::client {

class ThrottledQueues {
 public:
  explicit ThrottledQueues(Context& context) : context_(context) {}

  // Returns true if the idle queue may ask the nodes for `call` now. Otherwise, throttles it.
  [[nodiscard]] bool admit(LocalQueue& queue, const Call& call);
  // Makes a throttled queue idle again.
  void remove(LocalQueue& queue);
  // Returns the queue whose turn has come, or null. admit() then accepts its call.
  [[nodiscard]] LocalQueue* next();
  [[nodiscard]] bool empty() const { return size_ == 0; }

 private:
  using Position = std::pair<std::uint64_t, std::uint32_t>;  // the call's order, and the queue's slot
  using Queues = std::map<Position, LocalQueue*>;
  struct Lane {
    Queues queues;
    bool is_stale = false;  // its oldest queue, when the lane last had its turn
  };
  static constexpr std::size_t kLanes = 6;

  [[nodiscard]] static std::size_t lane_of(const Call& call);
  void add(LocalQueue& queue, const Call& call);
  [[nodiscard]] LocalQueue* find_next();
  [[nodiscard]] LocalQueue* first_in(Lane& lane, core::Instant now) const;
  [[nodiscard]] LocalQueue* find_sibling() const;

  Context& context_;
  std::array<Lane, kLanes> lanes_;
  // By the slots of the queues. Under overload, searching for them and allocating would cost much of the CPU.
  struct Place {
    std::size_t lane = 0;
    Queues::iterator entry;
    Queues::node_type spare;
  };
  std::vector<Place> places_;
  std::size_t turn_ = 0;  // the lane that was served last
  std::size_t size_ = 0;
  const LocalQueue* chosen_ = nullptr;  // by the latest next()
  // The order of the latest call that was admitted, if it has siblings. All of them may follow.
  std::uint64_t admitted_ = 0;
};

}  // namespace redlock::client
