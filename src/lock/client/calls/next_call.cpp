#include "lock/client/calls/next_call.h"

#include <algorithm>

namespace redlock::client {
namespace {

// The time that a call needs to get a request of its own granted, or to collect its other locks.
constexpr core::Micros kMinTimeLeft{20000};
constexpr int kRoundTripsLeft = 8;
// The time to collect locks that others want too: enough for the turns of several cohorts.
constexpr core::Micros kMinTimeAtGate{200000};

bool is_alike(const SessionSlot& request, const Call& call) {
  return core::asks_alike(request.session.setup(), call.setup) && request.token_prefix == call.token_prefix;
}

// Votes count from when they were requested. After a stall, too little would be left of a lease that cannot
// be extended at will.
bool suits(const SessionSlot& request, const Call& call) {
  const auto obstacle = request.session.obstacle();
  const bool is_stalled = obstacle && obstacle->is_stall;
  return is_alike(request, call) && (!is_stalled || (call.setup.watchdog && !call.setup.max_hold));
}

// The attempt of the guest's successor bypasses the nodes' queue, so it serves only members of the cohort
// (L8). It began in time, so the cohort's age no longer matters.
bool jumps_queue(const LocalQueue& queue, const Call& call) {
  const auto& cohort = queue.guest_cohort();
  return cohort && !queue.session()->value.session.queued() &&
         !cohort->admits({call.setup, call.order}, call.setup, {});
}

// Returns the oldest waiting call that is not about to time out, or null. A part that got the first lock of
// its call too late would keep it idle, and then give it up. But a call that has begun to collect must
// finish. The oldest call with time left is about to have none, so each would otherwise be passed over in
// turn (L12).
Call* first_with_time(const LocalQueue& queue, bool only_parts_need_time, const ReadTiming& timing) {
  Call* call = queue.waiting.first();
  if (call == nullptr || (only_parts_need_time && !call->part.is_set())) return call;
  const auto [now, round_trip] = timing();
  const core::Micros needed = std::max(kMinTimeLeft, kRoundTripsLeft * round_trip);
  for (; call != nullptr; call = call->following) {
    if (call->stage == Stage::collecting || (only_parts_need_time && !call->part.is_set())) break;
    const core::Micros time = call->stage == Stage::gate ? std::max(needed, kMinTimeAtGate) : needed;
    if (call->deadline.leaves(std::min(time, call->deadline.timeout() / 2), now)) break;
  }
  return call;
}

}  // namespace

Call* oldest_waiter(const LocalQueue& queue, const ReadTiming& timing) {
  return first_with_time(queue, true, timing);
}

// After a withdrawal, the calls may all differ. Then each request for the oldest one would be withdrawn in
// turn. If only a stall caused it, calls keep their order.
Call* call_for_new_request(const LocalQueue& queue, const ReadTiming& timing) {
  Call* waiter = first_with_time(queue, !queue.history.withdrawn, timing);
  if (waiter == nullptr) waiter = queue.waiting.first();
  if (waiter != nullptr && queue.history.obstacle && queue.history.obstacle->is_stall) {
    Call* const oldest = oldest_waiter(queue, timing);
    if (oldest != nullptr && core::asks_alike(oldest->setup, waiter->setup)) waiter = oldest;
  }

  Call* const tries = queue.tries.first();
  return tries != nullptr && (waiter == nullptr || tries->order < waiter->order) ? tries : waiter;
}

// If more wait than can ask at once, the oldest are always about to time out.
Call* first_joiner(const LocalQueue& queue, core::Micros latency, core::Instant now) {
  const core::Micros needed = std::max(kMinTimeLeft, 3 * latency);
  Call* call = queue.waiting.first();
  for (std::size_t left = queue.waiting.size(); left > LocalQueue::kMaxJoiners;
       --left, call = call->following)
    if (!queue.group.has(*call) || call->deadline.leaves(std::min(needed, call->deadline.timeout() / 2), now))
      break;
  return call;
}

// A call that would need another request is passed over if it has no time for one.
Reassignment call_for_current_request(const LocalQueue& queue, const ReadTiming& timing) {
  const SessionSlot& request = queue.session()->value;
  Call* next = oldest_waiter(queue, timing);
  const core::Arrival arrival = next != nullptr ? next->arrival : core::kNoArrival;
  if (next != nullptr && !is_alike(request, *next)) next = first_with_time(queue, false, timing);
  if (next == nullptr && request.call == nullptr) next = queue.waiting.first();

  const bool is_suited = next != nullptr && suits(request, *next) && !jumps_queue(queue, *next);
  return {is_suited ? next : nullptr, arrival};
}

}  // namespace redlock::client
