// How one grant serves all calls that were waiting for it, its *cohort* (docs/internals/waiting.md):
//   - A released lease passes to the next caller. lock/core/lease/cohort.h decides whether that is permitted.
//   - Readers get shares of their own, at the position of the first.
//   - The guest's callers take turns with tokens of their own.
#include <algorithm>
#include <utility>

#include "lock/client/calls/admission.h"

namespace redlock::client {
namespace {

// Each reader makes the nodes rewrite the list of all, which must not delay other locks for long.
constexpr int kMaxJoining = 64;

}  // namespace

// A call for several locks joins no cohort. It needs a token that no other lease has, and decides by itself
// when it yields a lock.
void Admission::form_cohort(SessionSlot& slot, core::Instant now) {
  if (!context_.config.cohorts || slot.queue == nullptr || slot.call->part.is_set()) return;
  const std::size_t others = slot.queue->waiting.size() - (slot.call->waits() ? 1 : 0);
  if (others > 0) slot.session.form_cohort({others, orders_}, now);
}

bool Admission::pass_on(SessionEntry& entry, TokenIs token, bool at_once) {
  SessionSlot& slot = entry.value;
  if (slot.queue == nullptr || slot.queue->waiting.empty()) return false;
  Call& next = *slot.queue->waiting.first();
  if (next.part.is_set() || next.is_cancelled || next.token_prefix != 0) return false;
  if (!HolderNotes::also_describe(slot, next)) return false;
  const core::Instant now = scheduler_.now();
  if (!slot.session.pass_on({next.setup, next.order}, token, at_once, now)) return false;
  answer(next, sessions_.pass_on(entry, next, now));
  return true;
}

// ---- readers ---------------------------------------------------------------------------------------------

// The others must ask before `first` can release its share, or the nodes would hand the lock to a writer.
void Admission::gather_readers(LocalQueue& queue, const SessionSlot& first) {
  if (queue.waiting.empty()) return;
  if (first.queue != nullptr) queue.state.readers = {orders_, first.session.arrival()};
  scheduler_.begin_later([this, id = queue.id] { admit_readers(id); });
}

// Each reader asks only once, so the one entry that the client has in the nodes' queues is enough.
void Admission::admit_readers(CallId id) {
  LocalQueue* const queue = queues_.find(id);
  if (queue == nullptr || queue->state.session != nullptr || sessions_.is_closed()) return;
  LocalQueue::Readers& readers = queue->state.readers;
  for (Call* call = queue->waiting.first(); call != nullptr; call = call->following) {
    if (call->order > readers.last_order || call->setup.sharing != core::Sharing::readers) return;
    if (readers.joining == kMaxJoining) return;
    if (call->session != nullptr) continue;
    ++readers.joining;
    // Without cohorts, a reader overtakes no writer that came before it.
    const bool has_position =
        readers.arrival != core::kNoArrival && (context_.config.cohorts || call->arrival != core::kNoArrival);
    sessions_.step(sessions_.open(queue->name, *call, core::CallMode::attempt),
                   {.kind = core::EventKind::begin,
                    .arrival = std::max(readers.arrival, call->arrival),
                    .contended = has_position});
  }
}

// ---- the guest -------------------------------------------------------------------------------------------
//
// The guest reveals the tokens of the leases that it takes over (Client::abandon()), so these cannot pass to
// the next caller. Instead, the queue is *held back* until the guest releases the lock. The next caller then
// makes an ordinary attempt, which reaches each node together with the release. So the lock changes hands in
// one round trip. If another client is faster, the attempt fails.

void Admission::hold_back(const SessionSlot& lease) {
  if (lease.queue == nullptr || lease.queue->waiting.empty() || !context_.config.cohorts) return;
  LocalQueue& queue = *lease.queue;
  const Call& next = *queue.waiting.first();
  if (next.part.is_set() || next.setup.sharing != core::Sharing::exclusive) return;
  const core::Instant now = scheduler_.now();
  // The lock may be released elsewhere, so some call must have time left to ask the nodes.
  const core::Micros needed = 2 * core::Cohort::kDuration;
  if (!next.deadline.leaves(needed, now) && !queue.waiting.last()->deadline.leaves(needed, now)) return;
  // Each member gets its fencing token from the nodes, so the cohort never runs out of them.
  const core::Cohort formed({queue.waiting.size(), orders_}, {1, core::kMaxFencing}, now);
  queue.state.guest_cohort = queue.state.guest_cohort.value_or(formed);
  queue.state.is_held_back = true;
  scheduler_.set_timer({Machine::cohort, queue.id.slot}, now + core::Cohort::kDuration);
}

// A successor sets its own keys, so its options need not match those of the holder.
bool Admission::has_successor(std::string_view name) {
  const LocalQueue* const queue = queues_.find(name);
  if (queue == nullptr || !queue->state.is_held_back || sessions_.is_closed()) return false;
  const Call* const next = queue->waiting.first();
  return next != nullptr && !next->part.is_set() &&
         queue->state.guest_cohort->admits({next->setup, next->order}, next->setup, scheduler_.now());
}

// A successor starts at once, before it can be cancelled. The release has handed the lock to nobody, so other
// clients would wait for their next heartbeat. After a cancelled attempt, the removal hands the lock over.
void Admission::resume(std::string_view name, bool as_successor) {
  LocalQueue* const queue = queues_.find(name);
  if (queue == nullptr || !std::exchange(queue->state.is_held_back, false)) return;
  scheduler_.clear_timer({Machine::cohort, queue->id.slot});
  queue->state.contended_at = scheduler_.now();
  if (as_successor) return begin(*queue, *queue->waiting.first(), {.kind = core::EventKind::begin});
  queue->state.guest_cohort.reset();
  schedule(*queue);
}

}  // namespace redlock::client
