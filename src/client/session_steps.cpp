// Carries out the actions that result from a session's steps: it sends requests, answers the user, removes
// keys and sets the next timer. A session is the state machine of a call and its lease. See sessions.h.
#include <utility>

#include "client/sessions.h"

namespace redlock::client {

using core::ActionKind;
using Phase = core::Session::Phase;

void Sessions::step(Entry& entry, const core::Event& event) {
  const core::Instant now = scheduler_.now();
  actions_.clear();
  entry.value.session.step(event, now, actions_);
  run(entry, now);
}

// Starts an attempt to get the lock. The lease counts from T0, which step() reads before it sends anything
// (rule S2 in docs/internals/protocol.md). Getting random bits takes time. Do it before T0, since after T0 it would
// shorten the lease.
void Sessions::attempt(Entry& entry) {
  notes_.on_ended(entry.value);  // an earlier attempt had another token
  const Random random = host_.random();
  core::Event event;
  event.kind = core::EventKind::attempt;
  event.token = entry.value.for_poller ? core::for_poller(random.token) : random.token;
  event.jitter = random.jitter;
  if (entry.value.session.setup().fenced) event.wall = host_.wall();
  event.nodes = subscriptions_.nodes();
  if (entry.value.session.queued()) event.arrival = node_clocks_.now(requests_.nodes(), scheduler_.now());
  entry.value.messages.clear();
  step(entry, event);
}

void Sessions::run(Entry& entry, core::Instant now) {
  for (const core::Action& action : actions_) {
    if (log_.enabled()) log_.trace(entry.value, action);
    // attempt() overwrites actions_. This is safe, because want_attempt is always the last action. attempt()
    // may also end the session, so do not use `entry` afterwards.
    if (action.kind == ActionKind::want_attempt) return attempt(entry);
    run(entry, action, now);
  }
  if (log_.enabled()) log_.check(entry.value, now);
  if (entry.value.session.phase() == Phase::ended) return drop(entry);
  if (entry.value.events.watchdog) report_watchdog(entry.value, now, false);
  entry.value.awaits_hand_over = entry.value.session.waits_in_queue();
  if (entry.value.awaits_hand_over) subscriptions_.start();
  scheduler_.set_timer({Machine::session, entry.slot}, entry.value.session.deadline(now));
}

void Sessions::run(Entry& entry, const core::Action& action, core::Instant now) {
  SessionSlot& slot = entry.value;
  switch (action.kind) {
    case ActionKind::send:
      if (std::holds_alternative<core::ExtendRequest>(action.request)) slot.messages.clear();
      if (std::holds_alternative<core::AcquireRequest>(action.request)) notes_.on_attempt(slot, now);
      requests_.send(action, slot.key, {entry.slot, entry.generation, {}, Machine::session},
                     subscriptions_.waiter());
      break;
    case ActionKind::granted:
      log_.granted();
      slot.granted_at = now.boot;
      if (slot.session.adopted()) notes_.on_extended(slot, now);
      notes_.on_granted(slot, now);
      answer(entry, Granted{{entry.slot, entry.generation},
                            slot.session.token(),
                            action.end,
                            slot.session.fencing(),
                            reporter_.reports(slot.session.votes(), slot.messages)});
      if (slot.session.setup().sharing != core::Sharing::exclusive) leave_local_queue(entry);
      break;
    case ActionKind::failed:
      notes_.on_ended(slot);
      answer(entry, unexpected<Error>(reporter_.error(action.error, slot.session.votes(), slot.messages)));
      break;
    case ActionKind::extended:
      notes_.on_extended(slot, now);
      answer_extension(slot, action.end);
      break;
    case ActionKind::extend_failed:
      slot.failed_extension = slot.session.extension().round();
      answer_extension(
          slot, unexpected<Error>(
                    action.error == ErrorCode::lost
                        ? reporter_.loss(slot.session, slot.messages, now)
                        : reporter_.error(action.error, slot.session.extension().votes(), slot.messages)));
      break;
    case ActionKind::renewed:
      notes_.on_extended(slot, now);
      if (slot.events.watchdog) report_watchdog(slot, now, true);
      if (slot.events.extended)
        scheduler_.call_back([this, call = CallId{entry.slot, entry.generation}, end = action.end] {
          if (const Entry* held = find(call); held && held->value.events.extended)
            held->value.events.extended(end);
        });
      break;
    case ActionKind::lost:
      if (slot.begin_removal() && slot.events.lost)
        scheduler_.call_back([lost = std::move(slot.events.lost),
                              why = reporter_.loss(slot.session, slot.messages, now)] { lost(why); });
      break;
    case ActionKind::clean:
      if (slot.session.phase() != Phase::ended || slot.begin_removal()) remove_keys(entry, action);
      break;
    case ActionKind::want_attempt:
    case ActionKind::released:
      break;
  }
}

// Tells the user's observer about the latest extension by the watchdog: that it has succeeded, or once that
// too few nodes answered.
void Sessions::report_watchdog(SessionSlot& slot, core::Instant now, bool extended) {
  const core::Session& session = slot.session;
  if (session.phase() != Phase::held) return;
  const core::Extend& extension = session.extension();
  std::optional<ErrorCode> failure;
  if (!extended) {
    const bool failed =
        extension.outcome() == core::Extend::Outcome::unknown && extension.round() > session.first_round();
    if (!failed || slot.failed_extension == extension.round()) return;
    slot.failed_extension = extension.round();
    failure = extension.reason();
  }
  const WatchdogExtension report{slot.key, session.valid_until(), core::elapsed(extension.t0(), now),
                                 failure};
  slot.events.watchdog(report);
}

void Sessions::remove_keys(Entry& entry, const core::Action& action) {
  // If the nodes keep the lock until min_hold is over, they also keep the note about its holder.
  if (action.end == core::Instant{}) {
    notes_.on_ended(entry.value);
  } else {
    const core::Instant now = scheduler_.now();
    notes_.store(entry.value, now, std::chrono::ceil<core::Millis>(core::remaining(action.end, now)));
  }
  const core::Session& session = entry.value.session;
  const RequestTag acquired{entry.slot, entry.generation, session.first_round(), Machine::session};
  // The nodes never hand the lock to the client `waiter`. Normally that is this client, because the next
  // caller in its local queue asks for the lock anyway. But an adopted lease, a share, or a lease after
  // hand_on() is not in the local queue. Another call of this client may then wait on the nodes. So `waiter`
  // is kNobody, and that call can get the lock.
  const bool others_may_wait =
      session.adopted() || entry.value.hands_on || session.setup().sharing != core::Sharing::exclusive;
  const core::Waiter waiter = others_may_wait ? core::kNobody : subscriptions_.waiter();
  // `release_done_` is the callback of the user's release(). Pass it on only if the lease was still valid. If
  // it had expired, its keys are removed as after a failed attempt, and release() reports already_gone.
  const bool released = action.hand_over == core::HandOver::ours_or_free;
  releases_.start({acquired, session.raise_round()}, entry.value.key, action, waiter,
                  released ? std::exchange(release_done_, nullptr) : nullptr);
}

// Answers the user's call. The callback is cleared, so that it runs only once.
void Sessions::answer(Entry& entry, expected<Granted, Error> result) {
  auto done = std::exchange(entry.value.acquired, nullptr);
  if (!done) return;
  --pending_;
  scheduler_.call_back(
      [done = std::move(done), result = std::move(result)]() mutable { done(std::move(result)); });
}

void Sessions::answer_extension(SessionSlot& slot, expected<core::Instant, Error> result) {
  if (auto done = std::exchange(slot.extended, nullptr))
    scheduler_.call_back([done = std::move(done), result = std::move(result)] { done(result); });
}

// Ends a session. The next caller for the same lock starts in this loop iteration. Its requests reach each
// node after those that remove the keys of this session.
void Sessions::drop(Entry& entry) {
  scheduler_.clear_timer({Machine::session, entry.slot});
  if (entry.value.extended)
    answer_extension(entry.value, unexpected<Error>(Error{ErrorCode::lost, "", {}, {}}));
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
  leave_local_queue(entry);
  slots_.remove(entry);
}

void Sessions::leave_local_queue(const Entry& entry) {
  const auto next = queue_.leave(name_of(entry), {entry.slot, entry.generation});
  if (!next || closed_) return;
  heads_.add(*next);
  scheduler_.wake_at_iteration_end();
}

}  // namespace redlock::client
