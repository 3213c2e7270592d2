// How calls end: with a grant, with the error of their request, or at their deadline (rules L2 and L13 in
// docs/internals/protocol.md).
#include <algorithm>
#include <utility>

#include "lock/client/calls/admission.h"

namespace redlock::client {
namespace {

// Healthy nodes are late now and then. A call that has waited for a holder until shortly before its deadline
// does not blame them.
constexpr core::Micros kMaxHiccup{1000000};

Error held_locally() {
  return {ErrorCode::contended, "another caller in this process holds the lock or is waiting for it", {}, {}};
}

// Whether the nodes have answered a round of this request, or have timed out.
bool has_heard(const core::Session& request) {
  return request.obstacle() || request.votes().round() > core::Round{1};
}

bool is_joining(const Call& call) {
  return call.session != nullptr && call.queue != nullptr && call.queue->state.session != call.session;
}

}  // namespace

// ---- what sessions report --------------------------------------------------------------------------------

void Admission::on_waiting(SessionEntry& entry, core::Instant now) {
  const core::Session& session = entry.value.session;
  const auto obstacle = session.obstacle();
  if (!obstacle) return;
  if (obstacle->is_stall)
    context_.silent.on_stall(session.votes(), [&] { return sessions_.error_of(&entry, obstacle->code); });
  if (entry.value.call->queue == nullptr) return;
  LocalQueue& queue = *entry.value.call->queue;
  queue.state.obstacle = obstacle;
  if (obstacle->code == ErrorCode::contended) queue.state.contended_at = now;
  answer_tries(queue);
}

void Admission::on_granted(SessionEntry& entry, core::Instant now) {
  SessionSlot& slot = entry.value;
  Call& call = *slot.call;
  LocalQueue* const queue = call.queue;
  form_cohort(slot, now);
  answer(call, sessions_.grant(entry, now));
  if (queue == nullptr) return;
  queue->state.obstacle = core::Obstacle{ErrorCode::contended};
  queue->state.contended_at = now;
  answer_tries(*queue);
  if (slot.session.setup().sharing == core::Sharing::readers) gather_readers(*queue, slot);
  if (slot.session.setup().sharing != core::Sharing::exclusive && slot.queue != nullptr) leave(slot);
}

void Admission::on_failed(SessionEntry& entry, ErrorCode why) {
  SessionSlot& slot = entry.value;
  if (slot.call == nullptr) return;
  Call& call = *slot.call;
  LocalQueue* const queue = call.queue;
  if (is_joining(call)) {  // it waits on, like the readers after it
    queue->state.readers.last_order = 0;
    --queue->state.readers.joining;
    call.session = nullptr;
    slot.call = nullptr;
    return schedule(*queue);
  }
  Error error = sessions_.error_of(&entry, why);
  // The tries behind this call would get the same answer, unless it has only run out of time.
  const auto obstacle = slot.session.obstacle();
  const bool is_final =
      why == ErrorCode::contended || (obstacle && !obstacle->is_stall && !slot.session.queued());
  for (Call* tries = queue != nullptr && is_final ? queue->tries.first() : nullptr; tries != nullptr;) {
    Call& other = *std::exchange(tries, tries->following);
    if (&other != &call && other.setup.sharing == call.setup.sharing) answer(other, unexpected<Error>(error));
  }
  answer(call, unexpected<Error>(std::move(error)));
}

void Admission::on_ended(SessionEntry& entry) {
  const core::Session& session = entry.value.session;
  // note() makes the next request for this name join the nodes' wait queues at once, where it may also take
  // free keys. Do not call note() if this one never got the lock. A key may then be free only because its
  // node restarted and lost it, while its holder still has the lock.
  if (session.queued() && session.was_held() && !session.queue_was_empty()) {
    contended_.note(sessions_.name_of(entry.value), scheduler_.now());
  } else {
    contended_.forget(sessions_.name_of(entry.value));
  }
  if (entry.value.queue != nullptr) leave(entry.value);
}

// ---- calls that give up ----------------------------------------------------------------------------------

void Admission::expire(Call& call) {
  Error why = why_waiting(call);
  if (!call.deadline.ends_call(why.code != ErrorCode::contended, scheduler_.now())) return set_timer(call);
  const core::Session* const request = call.session != nullptr ? &call.session->value.session : nullptr;
  if (request != nullptr && why.code == ErrorCode::too_slow && !request->obstacle())
    context_.silent.on_unanswered(request->votes(), [&] { return why; });
  fail(call, std::move(why));
}

// Whatever keeps the queue's request from its lock also keeps the calls behind it waiting. Until that request
// knows better, they have waited for what kept the one before it. But on hung nodes, a series of requests may
// each be withdrawn before it learns anything, so the news of a holder must not last.
Error Admission::why_waiting(const Call& call) const {
  if (call.queue == nullptr) {
    const auto obstacle = call.session->value.session.obstacle();
    return sessions_.error_of(call.session, obstacle ? obstacle->code : ErrorCode::too_slow);
  }
  if (call.queue->is_held()) return held_locally();
  const LocalQueue::State& state = call.queue->state;
  ErrorCode why = state.obstacle ? state.obstacle->code : ErrorCode::too_slow;
  if (state.obstacle && state.contended_at) {
    const core::Micros hiccup = std::min(call.deadline.timeout() / 2, kMaxHiccup);
    const bool is_recent = !core::passed(*state.contended_at + hiccup, scheduler_.now());
    const bool is_confirmed = state.session != nullptr && has_heard(state.session->value.session);
    if (is_recent && state.obstacle->is_stall) why = ErrorCode::contended;
    if (!is_recent && !is_confirmed && why == ErrorCode::contended) why = ErrorCode::too_slow;
  }
  if (why == ErrorCode::contended && call.session == nullptr) return held_locally();
  return sessions_.error_of(call.session != nullptr ? call.session : state.session, why);
}

// Ends the tries that are behind a holder, or behind a request that is known to be getting nowhere.
void Admission::answer_tries(LocalQueue& queue) {
  if (queue.tries.empty()) return;
  if (!queue.is_held()) {
    const auto obstacle =
        queue.state.session != nullptr ? queue.state.session->value.session.obstacle() : std::nullopt;
    // The request of another try may still win split votes. It ends soon, with the answer for all of them.
    if (!obstacle || obstacle->is_stall || !queue.state.session->value.call->waits()) return;
  }
  for (Call* tries = queue.tries.first(); tries != nullptr;) {
    Call& call = *std::exchange(tries, tries->following);
    if (call.setup.sharing == core::Sharing::exclusive) answer(call, unexpected<Error>(why_waiting(call)));
  }
}

// Ends a call that may have a session. Do not call this while a session reports.
void Admission::fail(Call& call, Error why) {
  SessionEntry* const entry = call.session;
  LocalQueue* const queue = call.queue;
  answer(call, unexpected<Error>(std::move(why)));
  if (queue != nullptr) schedule(*queue);
  if (entry == nullptr) return;
  entry->value.queue != nullptr ? reassign(*queue)
                                : sessions_.step(*entry, {.kind = core::EventKind::cancel});
}

void Admission::answer(Call& call, expected<Granted, Error> result) {
  if (is_joining(call) && --call.queue->state.readers.joining == 0) schedule(*call.queue);
  if (call.session != nullptr) call.session->value.call = nullptr;
  if (call.queue != nullptr) call.queue->list_of(call).remove(call);
  if (call.deadline.at()) scheduler_.clear_timer({Machine::call, call.slot});
  scheduler_.call_back([done = std::exchange(call.done, nullptr), result = std::move(result)]() mutable {
    done(std::move(result));
  });
  calls_.remove(calls_.at(call.slot));
}

}  // namespace redlock::client
