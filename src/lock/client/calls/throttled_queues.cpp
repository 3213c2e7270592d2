#include "lock/client/calls/throttled_queues.h"

#include <algorithm>

namespace redlock::client {
namespace {

// A request passes from one call to the next, so it is useful for as long as the newest call waits.
const Call& newest_call(const LocalQueue& queue) {
  return *(queue.waiting.empty() ? queue.tries : queue.waiting).last();
}

std::optional<core::Micros> wait_of(const Call& call) {
  if (call.setup.mode == core::CallMode::try_lock) return call.try_timeout;
  return call.deadline.at() ? std::optional(call.deadline.timeout()) : std::nullopt;
}

}  // namespace

bool ThrottledQueues::admit(LocalQueue& queue, const Call& call) {
  if (call.spec.is_urgent || call.spec.order == admitted_) return true;

  if (&queue == std::exchange(chosen_, nullptr) || (empty() && context_.window.has_room())) {
    admitted_ = call.spec.has_siblings ? call.spec.order : 0;
    const auto wait = wait_of(call);
    context_.window.expect(wait ? std::optional(*wait / call.spec.rounds) : wait);
    return true;
  }
  add(queue, call);
  return false;
}

void ThrottledQueues::add(LocalQueue& queue, const Call& call) {
  queue.throttle();
  ++size_;
  places_.resize(std::max<std::size_t>(places_.size(), queue.id.slot + 1));
  Place& place = places_[queue.id.slot];
  place.lane = lane_of(call);
  auto& [queues, is_stale] = lanes_.at(place.lane);

  // By its oldest call, a lock that keeps being requested would never be the newest.
  const Position position{is_stale ? newest_call(queue).spec.order : call.spec.order, queue.id.slot};
  if (place.spare) {
    place.spare.key() = position;
    place.entry = queues.insert(queues.end(), std::move(place.spare));
  } else {
    place.entry = queues.emplace_hint(queues.end(), position, &queue);
  }
  REDLOCK_ASSERT(place.entry->second == &queue);
}

void ThrottledQueues::remove(LocalQueue& queue) {
  queue.unthrottle();
  --size_;
  Place& place = places_.at(queue.id.slot);
  place.spare = lanes_.at(place.lane).queues.extract(place.entry);
}

// Each lane has waits that are four times as long as those of the one before.
std::size_t ThrottledQueues::lane_of(const Call& call) {
  const core::Micros wait = wait_of(call).value_or(core::Micros::max());
  std::size_t lane = 0;
  for (core::Millis limit{64}; limit < wait && lane + 1 < kLanes; limit *= 4) ++lane;
  return lane;
}

LocalQueue* ThrottledQueues::next() {
  LocalQueue* const queue = empty() ? nullptr : find_next();
  chosen_ = queue;
  return queue;
}

LocalQueue* ThrottledQueues::find_next() {
  if (LocalQueue* const queue = find_sibling()) return queue;
  if (!context_.window.has_room()) return nullptr;

  const core::Instant now = context_.host.now();
  for (std::size_t tried = 0; tried < kLanes; ++tried) {
    turn_ = (turn_ + 1) % kLanes;
    if (LocalQueue* const first = first_in(lanes_.at(turn_), now)) return first;
  }
  REDLOCK_ASSERT(empty());  // invariant W2 in send_window.h
  return nullptr;
}

LocalQueue* ThrottledQueues::first_in(Lane& lane, core::Instant now) const {
  if (lane.queues.empty()) return nullptr;
  LocalQueue* const oldest = lane.queues.begin()->second;
  const core::Deadline& deadline = newest_call(*oldest).deadline;
  lane.is_stale = !deadline.leaves(std::max(deadline.timeout() / 2, 3 * context_.window.latency()), now);
  return lane.is_stale ? lane.queues.rbegin()->second : oldest;
}

LocalQueue* ThrottledQueues::find_sibling() const {
  if (admitted_ == 0) return nullptr;
  const Queues& queues = lanes_.at(turn_).queues;
  const auto found = queues.lower_bound({admitted_, 0});
  return found != queues.end() && found->first.first == admitted_ ? found->second : nullptr;
}

}  // namespace redlock::client
