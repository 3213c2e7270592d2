// How one grant serves all calls that were waiting for it, its *cohort* (docs/internals/waiting.md):
//   - A released lease passes to the next caller. lock/core/lease/cohort.h decides whether that is permitted.
//   - Readers and calls for permits get shares of their own (share_groups.h).
//   - The guest's callers take turns with tokens of their own.
// `last_order` is the order of the client's latest call.
#pragma once

#include <cstdint>

#include "lock/client/calls/holder_notes.h"
#include "lock/client/calls/local_queue.h"

namespace redlock::client {

inline void form_cohort(SessionSlot& won, std::uint64_t last_order, core::Instant now) {
  if (won.queue == nullptr || !won.call->spec.joins_cohort) return;
  const std::size_t others = won.queue->waiting.size() - (won.call->waits() ? 1 : 0);
  if (others > 0) won.session.form_cohort({others, last_order}, now);
}

// The call to which the lease may pass, or null.
inline Call* successor_of(const SessionSlot& lease) {
  if (lease.queue == nullptr || lease.queue->waiting.empty()) return nullptr;
  Call& next = *lease.queue->waiting.first();
  if (!next.spec.joins_cohort || next.is_cancelled || next.spec.keys.token_prefix != 0) return nullptr;
  return HolderNotes::also_describe(lease, next) ? &next : nullptr;
}

inline bool is_wanted_by_guest(const SessionSlot& lease) {
  const Call* const next = lease.queue != nullptr ? lease.queue->waiting.first() : nullptr;
  return next != nullptr && next->spec.joins_cohort && next->setup.sharing == core::Sharing::exclusive;
}

// The guest reveals the tokens of the leases that it takes over (Client::abandon()), so these cannot pass to
// the next caller. Instead, the queue is *held back* until the guest releases the lock. The next caller then
// makes an ordinary attempt, which reaches each node together with the release. So the lock changes hands in
// one round trip. If another client is faster, the attempt fails. Returns false if the queue must go on.
inline bool hold_for_guest(LocalQueue& queue, std::uint64_t last_order, core::Instant now) {
  const Call& next = *queue.waiting.first();
  // The lock may be released elsewhere, so some call must have time left to ask the nodes.
  const core::Micros needed = 2 * core::Cohort::kDuration;
  if (!next.deadline.leaves(needed, now) && !queue.waiting.last()->deadline.leaves(needed, now)) return false;
  // Each member gets its fencing token from the nodes, so the cohort never runs out of them.
  queue.hold_for_guest(core::Cohort({queue.waiting.size(), last_order}, {1, core::kMaxFencing}, now));
  return true;
}

// A successor sets its own keys, so its options need not match those of the holder.
inline bool has_guest_successor(const LocalQueue& queue, const Scheduler& scheduler) {
  const Call* const next = queue.waiting.first();
  return queue.is(LocalQueue::State::held_for_guest) && next != nullptr && next->spec.joins_cohort &&
         queue.guest_cohort()->admits({next->setup, next->spec.order}, next->setup, scheduler.now());
}

}  // namespace redlock::client
