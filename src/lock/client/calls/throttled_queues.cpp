#include "lock/client/calls/throttled_queues.h"

#include <algorithm>

namespace redlock::client {
namespace {

// A request passes from one call to the next, so it is useful for as long as the newest call waits.
const Call& newest_call(const LocalQueue& queue) {
  return *(queue.waiting.empty() ? queue.tries : queue.waiting).last();
}

}  // namespace

// A call that has some of its locks would keep them idle while it waits here.
bool ThrottledQueues::admit(LocalQueue& queue, const Call& call) {
  const bool has_begun = call.part.is_set() && (call.order == admitted_ || call.stage == Stage::collecting);
  if (has_begun) return true;

  if (&queue == chosen_ ||
      (empty() && (context_.window.is_light() || has_room(queue, context_.host.now())))) {
    admitted_ = call.order;
    return true;
  }
  queue.throttle(call.order);
  fresh_.emplace(Position{call.order, queue.id.slot}, &queue);
  return false;
}

void ThrottledQueues::remove(LocalQueue& queue) {
  const Position position{queue.unthrottle(), queue.id.slot};
  const std::size_t removed = fresh_.erase(position) + stale_.erase(position);
  REDLOCK_ASSERT(removed == 1);
}

LocalQueue* ThrottledQueues::next() {
  LocalQueue* const queue = empty() ? nullptr : find_next();
  chosen_ = queue;
  return queue;
}

LocalQueue* ThrottledQueues::find_next() {
  if (LocalQueue* const queue = find_remaining_part()) return queue;

  const core::Instant now = context_.host.now();
  while (!fresh_.empty()) {
    LocalQueue* const oldest = fresh_.begin()->second;
    const core::Deadline& deadline = newest_call(*oldest).deadline;
    const core::Micros needed = std::max(deadline.timeout() / 2, context_.window.time_needed());
    if (deadline.leaves(needed, now)) return has_room(*oldest, now) ? oldest : nullptr;
    stale_.insert(fresh_.extract(fresh_.begin()));
  }
  LocalQueue* const newest = stale_.rbegin()->second;
  return has_room(*newest, now) ? newest : nullptr;
}

LocalQueue* ThrottledQueues::find_remaining_part() const {
  for (const Queues* queues : {&fresh_, &stale_}) {
    const auto found = queues->lower_bound({admitted_, 0});
    if (found != queues->end() && found->first.first == admitted_) return found->second;
  }
  return nullptr;
}

bool ThrottledQueues::has_room(const LocalQueue& queue, core::Instant now) const {
  const Call& call = newest_call(queue);
  if (!call.deadline.at()) return context_.window.has_room(std::nullopt);
  // Several locks need a second round to agree on their fencing token.
  const int rounds = call.part.is_set() && call.setup.fenced ? 2 : 1;
  return context_.window.has_room(core::remaining(*call.deadline.at(), now) / rounds);
}

}  // namespace redlock::client
