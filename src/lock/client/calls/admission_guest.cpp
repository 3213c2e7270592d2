// Cohorts for the leases that the guest takes over (Client::abandon()). The guest reveals their tokens, so
// such a lease cannot pass to the next caller. Instead, that caller is *held back* until the guest releases
// the lock. It then makes an ordinary attempt with its own token, which reaches each node together with the
// release. So the lock changes hands in one round trip.
//
// Only the order of holders depends on this file. If another client is faster, the attempt fails.
#include "lock/client/calls/admission.h"
#include "lock/core/lease/cohort.h"

namespace redlock::client {

void Admission::hold_back_next(const SessionSlot& lease, std::uint64_t last_order) {
  const std::string_view name = std::string_view(lease.key).substr(context_.config.prefix.size());
  const auto call = queue_.first_waiting(name);
  if (!call || !context_.config.cohorts) return;
  SessionSlot& next = find(*call)->value;
  if (next.is_part() || next.session.setup().sharing != core::Sharing::exclusive) return;
  const core::Instant now = scheduler_.now();
  const core::Instant until = now + core::Cohort::kDuration;
  // The lock may be released elsewhere, so the call must have time left to ask the nodes.
  if (next.give_up_at && core::passed(*next.give_up_at, until + core::Cohort::kDuration)) return;
  // Each member gets its fencing token from the nodes, so the cohort never runs out of them.
  const core::Cohort formed({queue_.waiting(name), last_order}, {1, core::kMaxFencing}, now);
  next.guest_cohort = lease.guest_cohort.value_or(formed);
  next.is_held_back = true;
  scheduler_.set_timer({Machine::session, call->slot}, until);
}

Admission::Entry* Admission::held_back(std::string_view name) {
  const auto head = queue_.head(name);
  Entry* const entry = head && !closed_ ? find(*head) : nullptr;
  return entry != nullptr && entry->value.is_held_back ? entry : nullptr;
}

// A successor sets its own keys, so its options need not match those of the holder.
bool Admission::has_successor(std::string_view name) {
  const Entry* const entry = held_back(name);
  if (entry == nullptr) return false;
  const SessionSlot& next = entry->value;
  const core::SessionSetup& setup = next.session.setup();
  return next.guest_cohort && next.guest_cohort->admits({setup, next.order}, setup, scheduler_.now());
}

// A successor starts at once, before it can be cancelled. The release has handed the lock to nobody, so other
// clients would wait for their next heartbeat. After a cancelled attempt, the removal hands the lock over.
void Admission::resume(std::string_view name, bool as_successor) {
  Entry* const entry = held_back(name);
  if (entry == nullptr) return;
  entry->value.is_held_back = false;
  if (as_successor) return owner_.step(*entry, {.kind = core::EventKind::begin});
  entry->value.guest_cohort.reset();
  begin(*entry);
}

}  // namespace redlock::client
