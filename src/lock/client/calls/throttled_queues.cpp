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

  // The light loads of many clients add up, so they bypass the window only if the nodes keep up.
  is_congested_ = call.deadline.at() && context_.window.is_congested(call.deadline.timeout());
  const bool bypasses_window = context_.window.is_light() && !is_congested_;
  if (&queue == std::exchange(chosen_, nullptr) ||
      (empty() && (bypasses_window || has_room(newest_call(queue), context_.host.now())))) {
    admitted_ = call.part.is_set() ? call.order : 0;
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
  const Position position{is_stale ? newest_call(queue).order : call.order, queue.id.slot};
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
  const bool is_try = call.setup.mode == core::CallMode::try_lock;
  if (!is_try && !call.deadline.at()) return kLanes - 1;
  const core::Micros wait = is_try ? call.try_timeout : call.deadline.timeout();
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
  if (LocalQueue* const queue = find_remaining_part()) return queue;

  const core::Instant now = context_.host.now();
  for (std::size_t tried = 0; tried < kLanes; ++tried) {
    turn_ = (turn_ + 1) % kLanes;
    LocalQueue* const first = first_in(lanes_.at(turn_), now);
    if (first != nullptr && has_room(newest_call(*first), now)) return first;
  }
  return nullptr;
}

LocalQueue* ThrottledQueues::first_in(Lane& lane, core::Instant now) const {
  if (lane.queues.empty()) return nullptr;
  LocalQueue* const oldest = lane.queues.begin()->second;
  const core::Deadline& deadline = newest_call(*oldest).deadline;
  lane.is_stale = !deadline.leaves(std::max(deadline.timeout() / 2, context_.window.time_needed()), now);
  return lane.is_stale ? lane.queues.rbegin()->second : oldest;
}

LocalQueue* ThrottledQueues::find_remaining_part() const {
  if (admitted_ == 0) return nullptr;
  const Queues& queues = lanes_.at(turn_).queues;
  const auto found = queues.lower_bound({admitted_, 0});
  return found != queues.end() && found->first.first == admitted_ ? found->second : nullptr;
}

bool ThrottledQueues::has_room(const Call& call, core::Instant now) const {
  if (!call.deadline.at()) return context_.window.has_room(std::nullopt);
  // Several locks need a second round to agree on their fencing token.
  const int rounds = call.part.is_set() && call.setup.fenced ? 2 : 1;
  return context_.window.has_room(core::remaining(*call.deadline.at(), now) / rounds);
}

}  // namespace redlock::client
