#include "lock/client/calls/admission.h"

#include <chrono>
#include <limits>
#include <utility>

namespace redlock::client {

using core::EventKind;
using Phase = core::Session::Phase;

bool Admission::enter(Entry& entry) {
  constexpr core::Micros kNever = std::chrono::years{1};
  const auto result = enqueue(entry, context_.config.max_waiters_per_name);
  // With no caller ahead of it, a call must not expire in the local queue, even if the thread stalls before
  // begin(). That would report a free lock as held. The session keeps the call's real deadline.
  if (result == LocalQueue::Admission::head && entry.value.give_up_at)
    entry.value.give_up_at = *entry.value.give_up_at + kNever;
  return result != LocalQueue::Admission::full || entry.value.session.setup().once;
}

void Admission::enter_in_order(Entry& entry) {
  if (enqueue(entry, std::numeric_limits<std::size_t>::max()) != LocalQueue::Admission::waiting) return;
  queue_.move_forward(name_of(entry),
                      [&](CallId other) { return find(other)->value.order > entry.value.order; });
  let_precede(entry, entry.value.session.setup().arrival);
}

LocalQueue::Admission Admission::enqueue(Entry& entry, std::size_t max_waiters) {
  const CallId call{entry.slot, entry.generation};
  const bool once = entry.value.session.setup().once;
  const auto result = queue_.enter(name_of(entry), call, once ? 0 : max_waiters);
  if (result == LocalQueue::Admission::head) {
    heads_.add(call);
    scheduler_.wake_at_iteration_end();
  } else if (once) {
    try_again(call);
  } else if (result == LocalQueue::Admission::waiting && entry.value.give_up_at) {
    scheduler_.set_timer({Machine::session, call.slot}, entry.value.give_up_at);
    scheduler_.arm();
  }
  return result;
}

void Admission::on_timer(Entry& entry) {
  if (entry.value.is_held_back) return resume(name_of(entry), false);
  if (entry.value.give_up_at && core::passed(*entry.value.give_up_at, scheduler_.now()))
    expire_in_queue(entry);
}

void Admission::on_ended(const Entry& entry) {
  const core::Session& session = entry.value.session;
  // note() makes the next call for this name join the nodes' wait queues at once, where it may also take free
  // keys. Do not call note() if this call never got the lock. A key may then be free only because its node
  // restarted and lost it, while its holder still has the lock. In this case, the next call starts with a
  // normal attempt.
  if (session.queued() && session.was_held() && !session.queue_was_empty()) {
    contended_.note(name_of(entry), scheduler_.now());
  } else if (session.phase() != Phase::idle) {
    contended_.forget(name_of(entry));
  }
  leave(entry);
}

// Called for a call with `wait` = 0 while another caller in this process has the lock. That caller may have
// called release() in this loop iteration, but a release begins only at the end of the iteration. So the call
// tries once more at that time.
void Admission::try_again(CallId call) {
  scheduler_.begin_later([this, call] {
    Entry* entry = find(call);
    if (entry == nullptr) return;
    if (queue_.enter(name_of(*entry), call, 0) == LocalQueue::Admission::head) {
      heads_.add(call);
    } else if (entry->value.session.setup().sharing != core::Sharing::exclusive) {
      begin_outside_the_queue(*entry);
    } else {
      expire_in_queue(*entry);
    }
  });
}

// `waiting` is a call in the local queue, and `arrival` is when it arrived. Only the first call in that queue
// also waits on the nodes. If this first call began later than `waiting`, it uses `arrival` as its own time
// there. Otherwise a client of another process could get the lock before `waiting`, although it came later.
void Admission::let_precede(const Entry& waiting, core::Arrival arrival) {
  if (arrival == core::kNoArrival) return;
  scheduler_.begin_later([this, call = CallId{waiting.slot, waiting.generation}, arrival] {
    const Entry* entry = find(call);
    const auto head = entry ? queue_.head(name_of(*entry)) : std::nullopt;
    if (!head || *head == call) return;
    Entry& first = *find(*head);
    if (first.value.order <= entry->value.order) return;
    owner_.step(first, {.kind = core::EventKind::precede, .arrival = arrival});
    resume(name_of(*entry), false);  // the step has cleared the timer of a call that is held back
  });
}

void Admission::begin_heads() {
  while (!heads_.empty())
    heads_.work_off([this](CallId call) {
      Entry* head = find(call);
      if (head && head->value.session.phase() == Phase::idle && !head->value.is_held_back) begin(*head);
    });
}

void Admission::begin(Entry& entry) {
  core::Session::Setup setup = entry.value.session.setup();
  if (setup.outage_timeout) {
    setup.give_up_at = scheduler_.now() + core::Micros{*setup.outage_timeout};
    entry.value.session = core::Session(setup);
  } else if (entry.value.give_up_at && core::passed(*entry.value.give_up_at, scheduler_.now())) {
    expire_in_queue(entry);
    return;
  }
  const bool wait_at_once = !contended_.empty() && contended_.has(name_of(entry), scheduler_.now());
  owner_.step(entry, {.kind = EventKind::begin, .contended = wait_at_once});
}

// Starts a call with `wait` = 0 that wants a share of the lock, while another caller in this process asks for
// the lock. Both may get a share. The nodes' wait queues have only one entry for each client, so this call
// must not use them.
void Admission::begin_outside_the_queue(Entry& entry) {
  core::Session::Setup setup = entry.value.session.setup();
  setup.queue = false;
  entry.value.session = core::Session(setup);
  begin(entry);
}

// Called when a call ran out of time before it asked any node, because another caller in this process holds
// the lock or is ahead in the local queue. Ends the call, unless it is a patient one that goes on.
void Admission::expire_in_queue(Entry& entry) {
  Error why{
      ErrorCode::contended, "another caller in this process holds the lock or is waiting for it", {}, {}};
  const auto head = queue_.head(name_of(entry));
  const Entry* first = head ? find(*head) : nullptr;
  // The first caller in the local queue may wait because nodes fail, not because another client has the lock.
  // Then report that failure, since it also kept this call waiting.
  const bool failing = first && first != &entry &&
                       (first->value.session.phase() == Phase::backing_off || first->value.awaits_hand_over ||
                        (first->value.session.lacks_majority() && !entry.value.session.setup().once)) &&
                       first->value.session.last_error() != ErrorCode::contended;
  if (waits_on_in_queue(entry, failing)) return;
  if (failing)
    why = context_.reporter.error(first->value.session.last_error(), first->value.session.votes(),
                                  first->value.messages);
  owner_.reject(entry, std::move(why));
}

// Returns true if the call goes on after its deadline. Only a `patient` call (client.h) does so. Even such a
// call ends if nodes were missing or too slow at two deadlines in a row. This function is for calls behind
// the first one in the local queue. For the first one, core::Acquisition::gives_up() decides in the same way.
bool Admission::waits_on_in_queue(Entry& entry, bool nodes_failed) {
  const auto& outage_timeout = entry.value.session.setup().outage_timeout;
  if (!outage_timeout || (nodes_failed && entry.value.nodes_failed)) return false;
  entry.value.nodes_failed = nodes_failed;
  entry.value.give_up_at = scheduler_.now() + core::Micros{*outage_timeout};
  scheduler_.set_timer({Machine::session, entry.slot}, entry.value.give_up_at);
  return true;
}

void Admission::leave(const Entry& entry) {
  const auto next = queue_.leave(name_of(entry), {entry.slot, entry.generation});
  if (!next || closed_) return;
  heads_.add(*next);
  scheduler_.wake_at_iteration_end();
}

// Releases the lock so that an earlier call of this client gets it. That call enters the nodes' wait queues
// before the release is sent. So it gets the lock, unless a client of another process came even earlier.
void Admission::hand_on(Entry& entry) {
  const CallId call{entry.slot, entry.generation};
  contended_.note(name_of(entry), scheduler_.now());
  if (const auto next = queue_.leave(name_of(entry), call)) heads_.add(*next);
  entry.value.hands_on = true;
  scheduler_.begin_later([this, call] {
    if (Entry* held = find(call)) owner_.step(*held, {.kind = core::EventKind::release, .at_once = true});
  });
}

bool Admission::earlier_waits(CallId lease) {
  const Entry* entry = find(lease);
  if (entry == nullptr) return false;
  const auto next = queue_.first_waiting(name_of(*entry));
  return next && find(*next)->value.order < entry->value.order;
}

std::optional<PartId> Admission::later_part_before(CallId waiting) {
  const Entry* entry = find(waiting);
  const auto head = queue_.head(name_of(*entry));
  if (!head || *head == waiting) return std::nullopt;
  const SessionSlot& before = find(*head)->value;
  if (!before.is_part() || before.order < entry->value.order) return std::nullopt;
  return before.part;
}

}  // namespace redlock::client
