// Passes a released lease to the next caller of this client. lock/core/lease/cohort.h decides whether that is
// permitted. The session stays in its slot, because replies to its requests may still arrive. It gets the
// next caller's callbacks and a new id, and the slot in which that caller waited is freed.
#include <utility>

#include "lock/client/calls/sessions.h"

namespace redlock::client {

// A call for several locks joins no cohort. It needs a token that no other lease has, and decides by itself
// when it yields a lock.
void Sessions::form_cohort(Entry& entry, core::Instant now) {
  const std::size_t waiting = admission_.waiting_behind(entry);
  if (waiting > 0 && !entry.value.is_part()) entry.value.session.form_cohort({waiting, orders_}, now);
}

bool Sessions::pass_on(Entry& entry, TokenIs token, bool at_once) {
  if (pending_ == 0 || admission_.is_closed()) return false;
  SessionSlot& slot = entry.value;
  Entry* const waiter = admission_.next_behind(entry);
  if (waiter == nullptr) return false;
  SessionSlot& next = waiter->value;
  if (next.is_part() || next.is_cancelled || next.token_prefix != 0) return false;
  if (!HolderNotes::also_describe(slot, next)) return false;
  const core::Instant now = scheduler_.now();
  if (!slot.session.pass_on({next.session.setup(), next.order}, token, at_once, now)) return false;

  answer_extension(slot, unexpected<Error>(Error{ErrorCode::lost, "", {}, {}}));
  if (auto done = std::exchange(slot.released, nullptr))
    scheduler_.call_back([done = std::move(done)] { done(Released::released, {}); });
  ++entry.generation;
  slot.acquired = std::move(next.acquired);
  slot.events = std::move(next.events);
  slot.order = next.order;
  slot.note.swap(next.note);
  admission_.replace_next(entry);
  scheduler_.clear_timer({Machine::session, waiter->slot});
  slots_.remove(*waiter);
  scheduler_.set_timer({Machine::session, entry.slot}, slot.session.deadline(now));
  grant(entry, now);
  return true;
}

}  // namespace redlock::client
