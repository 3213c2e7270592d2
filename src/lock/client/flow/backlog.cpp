#include "lock/client/flow/backlog.h"

#include <algorithm>
#include <chrono>
#include <iterator>
#include <utility>

namespace redlock::client {

// Each lane has waits that are twice as long as those of the one before.
std::size_t Backlog::lane_of(const core::Deadline& deadline) {
  if (!deadline.at()) return kTimedLanes;
  std::size_t lane = 0;
  for (core::Millis limit{64}; limit < deadline.timeout() && lane + 1 < kTimedLanes; limit *= 2) ++lane;
  return lane;
}

void Backlog::add(Item& item, const core::Deadline& deadline, std::uint64_t order) {
  REDLOCK_ASSERT(!item.is_throttled());
  const auto at = deadline.at();
  const auto key = at ? std::chrono::ceil<core::Millis>(at->boot).count() : static_cast<std::int64_t>(order);
  Rings& rings = lanes_[item.kind >= Item::Kind::session ? kTimedLanes + 1 : lane_of(deadline)].rings;
  Item& ring = rings.try_emplace(rings.end(), key)->second;
  if (ring.next == nullptr) ring.previous = ring.next = &ring;
  item.wait = deadline.timeout();
  item.previous = std::exchange(ring.previous, &item);
  item.next = std::exchange(item.previous->next, &item);
  ++size_;
  if (may_send(Send::follow_up)) on_room();
  if (!at || key >= due_) return;
  due_ = key;
  scheduler_.set_timer(kTimer, *at + (core::Millis{key} - at->boot));
  scheduler_.arm();
}

void Backlog::remove(Item& item) {
  if (!item.is_throttled()) return;
  item.next->previous = item.previous;
  item.previous->next = std::exchange(item.next, nullptr);
  if (--size_ > 0) return;
  for (Lane& lane : lanes_) lane = {};
  due_ = INT64_MAX;
  scheduler_.clear_timer(kTimer);
}

Backlog::Item* Backlog::end_of(Rings& rings, bool is_last) {
  while (!rings.empty()) {
    const auto end = is_last ? std::prev(rings.end()) : rings.begin();
    if (Item& ring = end->second; ring.next != &ring) return is_last ? ring.previous : ring.next;
    rings.erase(end);
  }
  return nullptr;
}

Backlog::Item& Backlog::choose(core::Instant now) {
  Item* first = nullptr;
  while (first == nullptr) first = end_of(lanes_[turn_ = (turn_ + 1) % lanes_.size()].rings, false);
  if (turn_ >= kTimedLanes) return *first;
  Lane& lane = lanes_[turn_];
  const core::Micros left = core::Millis{lane.rings.begin()->first} - now.boot;
  lane.is_stale = left < std::max(first->wait / 2, 3 * window_.latency());
  return lane.is_stale ? *end_of(lane.rings, true) : *first;
}

// A large window is filled over several loop iterations, so that the nodes work while the client does.
void Backlog::serve(const Handler& resume) {
  constexpr int kMaxStarts = 64;
  if (empty() || !may_send(Send::follow_up)) return;
  const core::Instant now = scheduler_.now();
  is_serving_ = true;
  for (int starts = 0; starts < kMaxStarts && !empty() && may_send(Send::in_turn); ++starts) {
    Item& item = choose(now);
    remove(item);
    resume(item);
  }
  is_serving_ = false;
  if (may_send(Send::follow_up)) on_room();
}

void Backlog::on_timer(core::Instant now, const Handler& expire) {
  constexpr int kMaxExpiries = 16;  // the timer is due again at once, and the scheduler limits those
  int expiries = 0;
  due_ = INT64_MAX;
  for (std::size_t lane = 0; lane < kTimedLanes; ++lane) {
    Rings& rings = lanes_[lane].rings;
    while (Item* const item = end_of(rings, false)) {
      if (core::Millis{rings.begin()->first} > now.boot || ++expiries > kMaxExpiries) break;
      remove(*item);
      expire(*item);
    }
    if (!rings.empty()) due_ = std::min(due_, rings.begin()->first);
  }
  if (due_ != INT64_MAX) scheduler_.set_timer(kTimer, now + (core::Millis{due_} - now.boot));
}

}  // namespace redlock::client
