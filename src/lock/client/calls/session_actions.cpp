// Steps a session, and carries out the actions that it returns: requests, results for the caller, and
// removals.
#include <chrono>
#include <utility>
#include <variant>

#include "lock/client/calls/sessions.h"

namespace redlock::client {

using core::ActionKind;

void Sessions::step(Entry& entry, const core::Event& event) {
  const core::Instant now = scheduler_.now();
  actions_.clear();
  entry.value.session.step(event, now, actions_);
  run(entry, now);
}

// Starts an attempt to get the lock. The lease counts from T0, which step() reads before it sends anything
// (rule S2 in docs/internals/protocol.md). Getting random bits takes time. Do it before T0, since after T0 it
// would shorten the lease.
void Sessions::attempt(Entry& entry) {
  notes_.on_ended(entry.value);  // deletes the note of the previous attempt's token
  if (!in_queue_.empty()) in_queue_.erase(entry.value.session.token());
  const Random random = context_.host.random();
  core::Event event;
  event.kind = core::EventKind::attempt;
  event.token = random.token;
  if (const std::uint64_t prefix = entry.value.token_prefix)
    event.token.high = prefix << 32U | (random.token.high & UINT32_MAX);
  event.jitter = random.jitter;
  if (entry.value.session.setup().fenced) event.wall = context_.host.wall();
  event.nodes = context_.subscriptions.nodes();
  if (entry.value.session.queued()) {
    event.arrival = node_clocks_.now(context_.nodes, scheduler_.now());
    in_queue_[event.token] = entry.slot;
  }
  entry.value.messages.clear();
  step(entry, event);
}

void Sessions::run(Entry& entry, core::Instant now) {
  for (core::Action& action : actions_) {
    if (entry.value.is_adoption_lock)
      if (auto* extend = std::get_if<core::ExtendRequest>(&action.request))
        extend->ttl += core::max_key_lifetime(context_.config.max_ttl);
    if (log_.enabled()) log_.trace(entry.value, action);
    // attempt() overwrites actions_. This is safe, because want_attempt is always the last action. attempt()
    // may also end the session, so do not use `entry` afterwards.
    if (action.kind == ActionKind::want_attempt) return attempt(entry);
    run(entry, action, now);
  }
  log_.check(entry.value, now);
  if (entry.value.session.phase() == Phase::ended) return drop(entry);
  if (entry.value.call != nullptr) listener_.on_waiting(entry, now);
  if (entry.value.events.watchdog) report_watchdog(entry.value, now, false);
  entry.value.awaits_hand_over = entry.value.session.waits_in_queue();
  if (entry.value.awaits_hand_over) context_.subscriptions.start();
  scheduler_.set_timer({Machine::session, entry.slot}, entry.value.session.deadline(now));
}

void Sessions::run(Entry& entry, const core::Action& action, core::Instant now) {
  SessionSlot& slot = entry.value;
  switch (action.kind) {
    case ActionKind::send:
      if (std::holds_alternative<core::ExtendRequest>(action.request) &&
          action.nodes.count() == context_.nodes)
        slot.messages.clear();
      if (std::holds_alternative<core::AcquireRequest>(action.request)) notes_.on_attempt(slot, now);
      send(context_, action, slot.key, {entry.slot, slot.tag_generation, {}, Machine::session},
           context_.subscriptions.waiter());
      break;
    case ActionKind::granted:
      log_.granted();
      listener_.on_granted(entry, now);
      break;
    case ActionKind::failed:
      notes_.on_ended(slot);
      listener_.on_failed(entry, action.error);
      break;
    case ActionKind::extended:
      notes_.on_extended(slot, now);
      answer_extension(slot, action.end);
      break;
    case ActionKind::extend_failed:
      slot.failed_extension = slot.session.extension().round();
      answer_extension(
          slot, unexpected<Error>(action.error == ErrorCode::lost
                                      ? context_.reporter.loss(slot.session, slot.messages, now)
                                      : context_.reporter.error(
                                            action.error, slot.session.extension().votes(), slot.messages)));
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
                              why = slot.clock_failed ? context_.reporter.clock_loss()
                                                      : context_.reporter.loss(slot.session, slot.messages,
                                                                               now)] { lost(why); });
      break;
    case ActionKind::clean:
      if (slot.removes_until && core::passed(*slot.removes_until, now)) break;
      if (slot.session.phase() != Phase::ended || slot.begin_removal()) remove_keys(entry, action);
      break;
    case ActionKind::want_attempt:
    case ActionKind::released:
      break;
  }
}

// Reports the watchdog's latest extension to the user's observer. With `extended`, reports its success.
// Otherwise reports a failure if too few nodes answered, but only once for each extension.
void Sessions::report_watchdog(SessionSlot& slot, core::Instant now, bool extended) {
  const core::Session& session = slot.session;
  if (session.phase() != Phase::held) return;
  const core::Extend& extension = session.extension();
  std::optional<ErrorCode> failure;
  if (!extended) {
    if (!session.fails_to_extend() || slot.extended || slot.failed_extension == extension.round()) return;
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
  const RequestTag acquired{entry.slot, entry.value.tag_generation, session.first_round(), Machine::session};
  // The nodes never hand the lock to the client `waiter`. Normally that is this client, because the next
  // caller in its local queue asks for the lock anyway. But an adopted lease, a share, or a lease that yields
  // to an earlier call is not in the local queue. Another request of this client may then wait on the nodes.
  // So `waiter` is kNobody, and that request can get the lock.
  const bool others_may_wait =
      entry.value.queue == nullptr || session.setup().sharing != core::Sharing::exclusive;
  const core::Waiter waiter = others_may_wait ? core::kNobody : context_.subscriptions.waiter();
  // Pass on the callback of the user's release() only if the lease was still valid. If
  // it had expired, its keys are removed as after a failed attempt, and release() reports already_gone.
  const bool released = action.hand_over == core::HandOver::ours_or_free;
  releases_.start({acquired, session.raise_round()}, entry.value.key, action, waiter,
                  released ? std::exchange(entry.value.released, nullptr) : nullptr,
                  entry.value.release_wait);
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
  // remove_keys() has taken this callback unless the lease was already lost.
  if (auto done = std::exchange(entry.value.released, nullptr))
    scheduler_.call_back([done = std::move(done)] { done(Released::already_gone, {}); });
  listener_.on_ended(entry);
  if (!in_queue_.empty()) in_queue_.erase(entry.value.session.token());
  slots_.remove(entry);
}

}  // namespace redlock::client
