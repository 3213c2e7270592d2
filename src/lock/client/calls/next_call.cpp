#include "lock/client/calls/next_call.h"

#include <algorithm>

namespace redlock::client {
namespace {

// The time that a call needs to get a request of its own granted.
constexpr core::Micros kMinTimeLeft{20000};
constexpr int kRoundTripsLeft = 8;

bool is_alike(const SessionSlot& request, const Call& call) {
  return core::asks_alike(request.session.setup(), call.setup) &&
         request.keys.token_prefix == call.spec.keys.token_prefix;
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
         !cohort->admits({call.setup, call.spec.order}, call.setup, {});
}

// Returns the oldest waiting call that is not about to time out, or null. If a request is under way, only the
// time that a call needs after its grant counts. A call that got its lock too late would keep it idle, and
// then give it up. But an urgent call must finish. The oldest call with time left is about to have none, so
// each would otherwise be passed over in turn (L12).
Call* first_with_time(const LocalQueue& queue, bool has_request, const ReadTiming& timing) {
  const auto needs_no_time = [&](const Call& call) { return has_request && !call.may_be_passed_over(); };
  Call* call = queue.waiting.first();
  if (call == nullptr || needs_no_time(*call)) return call;
  const auto [now, round_trip] = timing();
  for (; call != nullptr; call = call->following) {
    if (call->spec.is_urgent || needs_no_time(*call)) break;
    const core::Micros time = std::max({kMinTimeLeft, kRoundTripsLeft * round_trip, call->spec.time_needed});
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
  if (waiter != nullptr && queue.cause.is_stalled()) {
    Call* const oldest = oldest_waiter(queue, timing);
    if (oldest != nullptr && core::asks_alike(oldest->setup, waiter->setup)) waiter = oldest;
  }

  Call* const tries = queue.tries.first();
  return tries != nullptr && (waiter == nullptr || tries->spec.order < waiter->spec.order) ? tries : waiter;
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
  const core::Arrival arrival = next != nullptr ? next->spec.arrival : core::kNoArrival;
  if (next != nullptr && !is_alike(request, *next)) next = first_with_time(queue, false, timing);
  if (next == nullptr && request.call == nullptr) next = queue.waiting.first();

  const bool is_suited = next != nullptr && suits(request, *next) && !jumps_queue(queue, *next);
  return {is_suited ? next : nullptr, arrival};
}

}  // namespace redlock::client
