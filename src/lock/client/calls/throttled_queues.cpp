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
  ++size_;
  lane_of(call).fresh.emplace(Position{call.order, queue.id.slot}, &queue);
  return false;
}

void ThrottledQueues::remove(LocalQueue& queue) {
  const Position position{queue.unthrottle(), queue.id.slot};
  std::size_t removed = 0;
  for (Lane& lane : lanes_) removed += lane.fresh.erase(position) + lane.stale.erase(position);
  REDLOCK_ASSERT(removed == 1);
  --size_;
}

// Each lane has waits that are four times as long as those of the one before.
ThrottledQueues::Lane& ThrottledQueues::lane_of(const Call& call) {
  const bool is_try = call.setup.mode == core::CallMode::try_lock;
  if (!is_try && !call.deadline.at()) return lanes_.back();
  const core::Micros wait = is_try ? call.try_timeout : call.deadline.timeout();
  std::size_t lane = 0;
  for (core::Millis limit{64}; limit < wait && lane + 1 < kLanes; limit *= 4) ++lane;
  return lanes_.at(lane);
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
    if (first != nullptr && has_room(*first, now)) return first;
  }
  return nullptr;
}

LocalQueue* ThrottledQueues::first_in(Lane& lane, core::Instant now) const {
  while (!lane.fresh.empty()) {
    LocalQueue* const oldest = lane.fresh.begin()->second;
    const core::Deadline& deadline = newest_call(*oldest).deadline;
    const core::Micros needed = std::max(deadline.timeout() / 2, context_.window.time_needed());
    if (deadline.leaves(needed, now)) return oldest;

    // By its oldest call, a lock that keeps being requested would never be the newest.
    auto entry = lane.fresh.extract(lane.fresh.begin());
    entry.key().first = std::max(oldest->unthrottle(), newest_call(*oldest).order);
    oldest->throttle(entry.key().first);
    lane.stale.insert(std::move(entry));
  }
  return lane.stale.empty() ? nullptr : lane.stale.rbegin()->second;
}

LocalQueue* ThrottledQueues::find_remaining_part() const {
  const Lane& lane = lanes_.at(turn_);
  for (const Queues* queues : {&lane.fresh, &lane.stale}) {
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
