// The functions of Sessions for calls that take several locks together. Each of these locks is a *part* of
// the call, and has an ordinary session. See sessions.h and multi_calls.h.
#include <limits>
#include <utility>

#include "client/sessions.h"

namespace redlock::client {

using Phase = core::Session::Phase;

core::Arrival Sessions::arrival_at(core::Instant then) const {
  const core::Instant now = scheduler_.now();
  const core::Arrival time = node_clocks_.now(requests_.nodes(), now);
  return time == core::kNoArrival ? time
                                  : std::max<core::Arrival>(time - core::elapsed(then, now).count(), 1);
}

CallId Sessions::acquire_part(const LockName& name, const AcquireOptions& options, const Part& part,
                              AcquireCallback done, LeaseEvents events) {
  Entry& entry = add(name, options, core::Sharing::exclusive, std::move(done), std::move(events));
  SessionSlot& slot = entry.value;
  core::Session::Setup setup = slot.session.setup();
  setup.give_up_at = part.give_up_at;
  setup.attempt_only = part.attempt_only;
  setup.contended = part.contended;
  setup.arrival = part.arrival;
  slot.session = core::Session(setup);
  slot.give_up_at = part.give_up_at;
  slot.order = part.order;
  slot.part = part.id;

  const CallId call{entry.slot, entry.generation};
  const std::size_t limit = setup.once ? 0 : std::numeric_limits<std::size_t>::max();
  switch (queue_.enter(name_of(entry), call, limit)) {
    case LocalQueue::Admission::head:
      heads_.add(call);
      scheduler_.wake_at_iteration_end();
      break;
    case LocalQueue::Admission::waiting:
      queue_.move_forward(name_of(entry),
                          [&](CallId other) { return find(other)->value.order > part.order; });
      let_precede(entry, part.arrival);
      if (part.give_up_at) {
        scheduler_.set_timer({Machine::session, call.slot}, part.give_up_at);
        scheduler_.arm();
      }
      break;
    case LocalQueue::Admission::full:
      try_again(call);
      break;
  }
  return call;
}

// `waiting` is a call in the local queue, and `arrival` is when it arrived. Only the first call in that queue
// also waits on the nodes. If this first call began later than `waiting`, it uses `arrival` as its own time
// there. Otherwise a client of another process could get the lock before `waiting`, although it came later.
void Sessions::let_precede(const Entry& waiting, core::Arrival arrival) {
  if (arrival == core::kNoArrival) return;
  scheduler_.begin_later([this, call = CallId{waiting.slot, waiting.generation}, arrival] {
    const Entry* entry = find(call);
    const auto head = entry ? queue_.head(name_of(*entry)) : std::nullopt;
    if (!head || *head == call) return;
    Entry& first = *find(*head);
    if (first.value.order > entry->value.order)
      step(first, {.kind = core::EventKind::precede, .arrival = arrival});
  });
}

void Sessions::give_up(CallId call) {
  scheduler_.begin_later([this, call] {
    Entry* entry = find(call);
    if (entry == nullptr) return;
    const bool held = entry->value.session.phase() == Phase::held;
    if (held && entry->value.session.setup().queue && earlier_waits(call)) return hand_on(*entry);
    step(*entry, {.kind = held ? core::EventKind::release : core::EventKind::cancel, .flag = true});
  });
}

// Releases the lock so that an earlier call of this client gets it. That call enters the nodes' wait queues
// before the release is sent. So it gets the lock, unless a client of another process came even earlier.
void Sessions::hand_on(Entry& entry) {
  const CallId call{entry.slot, entry.generation};
  contended_.note(name_of(entry), scheduler_.now());
  if (const auto next = queue_.leave(name_of(entry), call)) heads_.add(*next);
  entry.value.hands_on = true;
  scheduler_.begin_later([this, call] {
    if (Entry* held = find(call)) step(*held, {.kind = core::EventKind::release, .flag = true});
  });
}

core::Instant Sessions::join(CallId lease, const core::CommonLease& common, std::shared_ptr<KeyFate> keys) {
  Entry& entry = *find(lease);
  const core::Instant now = scheduler_.now();
  entry.value.events.keys = std::move(keys);
  entry.value.session.join(common, now);
  scheduler_.set_timer({Machine::session, entry.slot}, entry.value.session.deadline(now));
  return entry.value.session.valid_until();
}

bool Sessions::earlier_waits(CallId lease) {
  const Entry* entry = find(lease);
  if (entry == nullptr) return false;
  const auto next = queue_.first_waiting(name_of(*entry));
  return next && find(*next)->value.order < entry->value.order;
}

std::optional<PartId> Sessions::later_part_before(CallId waiting) {
  const Entry* entry = find(waiting);
  const auto head = queue_.head(name_of(*entry));
  if (!head || *head == waiting) return std::nullopt;
  const SessionSlot& before = find(*head)->value;
  if (before.part.generation == 0 || before.order < entry->value.order) return std::nullopt;
  return before.part;
}

}  // namespace redlock::client
