// Long, since it has a case for every call, event and action of a session.
#include "lock/client/calls/sessions.h"

#include <string>
#include <utility>

#include "lock/core/guard/guard_facts.h"

namespace redlock::client {

using core::ActionKind;
using core::EventKind;
using Phase = core::Session::Phase;

// ---- calls -----------------------------------------------------------------------------------------------

std::optional<Error> Sessions::refusal(const LockName& name) const {
  if (config_.prefix.empty() && name.str().starts_with(core::kOwnKeys))
    return Error{ErrorCode::invalid,
                 "a lock name cannot start with '" + std::string(core::kOwnKeys) +
                     "' when the prefix is empty, because such names are reserved for internal keys",
                 {},
                 {}};
  if (admission_.is_closed()) return Error{ErrorCode::closed, "", {}, {}};
  if (pending_ < config_.max_pending_calls) return std::nullopt;
  return Error{ErrorCode::overloaded, "too many calls are pending (max_pending_calls)", {}, {}};
}

core::Session::Setup Sessions::setup_for(const AcquireOptions& options) const {
  core::Session::Setup setup;
  setup.nodes = requests_.nodes();
  setup.ttl = options.ttl;
  setup.min_validity = options.min_validity;
  setup.once = options.wait && options.wait->count() == 0;
  if (options.wait && !setup.once) setup.give_up_at = scheduler_.now() + core::Micros{*options.wait};
  setup.max_hold = options.max_hold;
  setup.min_hold = options.min_hold;
  setup.watchdog = options.watchdog;
  setup.want_time_left = options.want_time_left;
  setup.fenced = options.fencing;
  setup.queue = subscriptions_.waiter() != core::kNobody;
  setup.max_ttl = config_.max_ttl;
  return setup;
}

Sessions::Entry& Sessions::add(const LockName& name, const AcquireOptions& options,
                               const core::Session::Setup& setup, AcquireCallback done, LeaseEvents events) {
  Entry& entry = slots_.add();
  SessionSlot& slot = entry.value;
  slot.session = core::Session(setup);
  slot.key.assign(config_.prefix).append(name.str());
  slot.acquired = std::move(done);
  slot.events = std::move(events);
  slot.give_up_at = setup.give_up_at;
  slot.order = next_order();
  slot.note = options.note;
  slot.value = options.value;
  ++pending_;
  return entry;
}

expected<CallId, Error> Sessions::acquire(const LockName& name, const AcquireOptions& options,
                                          core::Sharing sharing, bool patient, AcquireCallback done,
                                          LeaseEvents events) {
  if (auto why = refusal(name)) return unexpected<Error>(std::move(*why));
  core::Session::Setup setup = setup_for(options);
  setup.sharing = sharing;
  if (patient) setup.outage_timeout = options.wait;
  Entry& entry = add(name, options, setup, std::move(done), std::move(events));
  if (admission_.enter(entry)) return CallId{entry.slot, entry.generation};
  --pending_;
  slots_.remove(entry);
  return unexpected<Error>(Error{
      ErrorCode::overloaded, "too many callers are waiting for this lock (max_waiters_per_name)", {}, {}});
}

expected<CallId, Error> Sessions::adopt(const LockName& name, Token token, core::Fencing fencing,
                                        const AcquireOptions& options, AcquireCallback done,
                                        LeaseEvents events) {
  if (auto why = refusal(name)) return unexpected<Error>(std::move(*why));
  const Entry& entry = add(name, options, setup_for(options), std::move(done), std::move(events));
  const CallId call{entry.slot, entry.generation};
  scheduler_.begin_later([this, call, token, fencing] {
    if (Entry* entry = find(call))
      step(*entry, {.kind = EventKind::adopt, .token = token, .fencing = fencing});
  });
  return call;
}

void Sessions::cancel(CallId call) {
  scheduler_.begin_later([this, call] {
    if (Entry* entry = find(call)) step(*entry, {.kind = EventKind::cancel});
  });
}

expected<void, Error> Sessions::extend(CallId lease, std::optional<core::Millis> ttl, ExtendCallback done) {
  if (admission_.is_closed()) return unexpected<Error>(Error{ErrorCode::closed, "", {}, {}});
  Entry* now_held = find(lease);
  if (now_held && now_held->value.extended)
    return unexpected<Error>(Error{ErrorCode::overloaded, "this lease is already being extended", {}, {}});
  // Give the callback to the session now. If the lease ends before the extension starts, the session can then
  // still answer the caller.
  if (now_held) now_held->value.extended = std::exchange(done, nullptr);
  scheduler_.begin_later([this, lease, ttl, done = std::move(done)]() mutable {
    if (Entry* entry = find(lease)) {
      const core::Millis wanted = ttl.value_or(entry->value.session.setup().ttl);
      step(*entry, {.kind = EventKind::extend, .ttl = wanted});
    } else if (done) {
      scheduler_.call_back([done = std::move(done)] {
        done(unexpected<Error>(Error{ErrorCode::lost, "", {}, {}}));
      });
    }
  });
  return {};
}

void Sessions::release(CallId lease, ReleaseCallback done, bool at_once) {
  scheduler_.begin_later([this, lease, at_once, done = std::move(done)]() mutable {
    Entry* entry = find(lease);
    if (entry && entry->value.session.phase() == Phase::held) {
      entry->value.released = std::move(done);
      return step(*entry, {.kind = EventKind::release, .at_once = at_once});
    }
    if (done) scheduler_.call_back([done = std::move(done)] { done(Released::already_gone, {}); });
  });
}

void Sessions::close() {
  admission_.close();
  scheduler_.begin_later([this] {
    slots_.each([&](Entry& entry) {
      if (entry.value.session.phase() == Phase::held) {
        step(entry, {.kind = EventKind::release});
      } else {
        answer(entry, unexpected<Error>(Error{ErrorCode::closed, "", {}, {}}));
        step(entry, {.kind = EventKind::cancel});
      }
    });
  });
}

const SessionSlot* Sessions::held(CallId lease) {
  const Entry* entry = find(lease);
  return entry && entry->value.session.phase() == Phase::held ? &entry->value : nullptr;
}

void Sessions::leave_keys(CallId lease) {
  if (held(lease) != nullptr) find(lease)->value.detached = true;
}

void Sessions::forget(CallId lease) {
  Entry* entry = find(lease);
  if (entry == nullptr) return;
  // Do not store a note with a value again. The nodes have it already, and another process may have replaced it
  // with a newer one.
  if (entry->value.value.empty())
    notes_.store(entry->value, scheduler_.now(), entry->value.session.setup().ttl);
  drop(*entry);
}

// ---- events ----------------------------------------------------------------------------------------------

void Sessions::on_timer(std::uint32_t slot) {
  slots_.each_at(slot, [&](Entry& entry) {
    if (entry.value.session.phase() != Phase::idle) return step(entry, {});
    admission_.on_timer(entry);
  });
}

const std::string* Sessions::key_of(RequestTag tag) {
  const Entry* entry = slots_.find(tag.slot, tag.generation);
  return entry ? &entry->value.key : nullptr;
}

bool Sessions::holds(RequestTag tag) {
  const Entry* entry = slots_.find(tag.slot, tag.generation);
  return entry != nullptr && entry->value.session.phase() == Phase::held;
}

void Sessions::on_reply(core::Node node, RequestTag tag, const core::Reply& reply, std::string_view text) {
  Entry* entry = slots_.find(tag.slot, tag.generation);
  if (entry == nullptr || !entry->value.session.concerned_by(tag.round))
    releases_.on_reply_to_origin(node, tag, reply);
  if (entry == nullptr) return;
  SessionSlot& slot = entry->value;
  if (reply.node_time != core::Micros{0})
    if (const auto t0 = slot.session.t0_of(tag.round))
      node_clocks_.sample(node, *t0, scheduler_.now(), reply.node_time);
  if (tag.round == slot.session.round()) note(slot.messages, node, text);
  core::Event event;
  event.kind = EventKind::reply;
  event.node = node;
  event.round = tag.round;
  event.reply = reply;
  step(*entry, event);
}

void Sessions::on_subscription(core::Node node, bool subscribed) {
  slots_.each([&](Entry& entry) {
    if (entry.value.awaits_hand_over)
      step(entry, {.kind = EventKind::subscribed, .node = node, .subscribed = subscribed});
  });
}

// Called when this machine's clock stood still, as in a paused virtual machine. Votes and leases are then
// unreliable. Calls that wait only in the local queue have neither, so they go on as before.
void Sessions::invalidate() {
  slots_.each([&](Entry& entry) {
    const core::Session& session = entry.value.session;
    entry.value.clock_failed = session.phase() == Phase::held;
    if (session.phase() == Phase::held || session.waits_in_queue())
      step(entry, {.kind = EventKind::invalidate});
  });
}

void Sessions::on_lost(core::Node node, std::string_view key, Token token, std::string_view why) {
  slots_.each([&](Entry& entry) {
    const core::Session& session = entry.value.session;
    if (session.phase() != Phase::held || session.token() != token || entry.value.key != key) return;
    note(entry.value.messages, node, why);
    step(entry, {.kind = EventKind::invalidate});
  });
}

// ---- hand-over messages ----------------------------------------------------------------------------------

std::optional<CallId> Sessions::awaiting(std::string_view key, Token token) {
  if (!key.starts_with(config_.prefix)) return std::nullopt;
  const auto share = handed_shares_.find(token);
  const auto call =
      share != handed_shares_.end() ? share->second : admission_.head(key.substr(config_.prefix.size()));
  const Entry* entry = call ? find(*call) : nullptr;
  if (entry == nullptr || entry->value.key != key) return std::nullopt;
  const core::Session& session = entry->value.session;
  const bool needs_votes = session.waits_in_queue() || (session.queued() && session.phase() == Phase::held);
  return needs_votes && session.token() == token ? call : std::nullopt;
}

std::optional<core::Instant> Sessions::t0_of(CallId call, core::Round heartbeat) {
  const Entry* entry = find(call);
  return entry ? entry->value.session.t0_of(heartbeat) : std::nullopt;
}

void Sessions::on_hand_over(CallId call, core::Node node, const core::HandOverMessage& message,
                            const core::Reply& vote) {
  if (Entry* entry = find(call))
    step(*entry, {.kind = EventKind::hand_over,
                  .node = node,
                  .round = message.heartbeat,
                  .reply = vote,
                  .token = message.token});
}

// ---- carrying out the actions of a session's step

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
  notes_.on_ended(entry.value);  // deletes the note of the previous attempt's token
  const Random random = host_.random();
  core::Event event;
  event.kind = core::EventKind::attempt;
  event.token = random.token;
  if (entry.value.token_prefix != 0)
    event.token.high = std::uint64_t{entry.value.token_prefix} << 32U | (event.token.high & UINT32_MAX);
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
      if (slot.session.setup().sharing == core::Sharing::exclusive) break;
      admission_.leave(entry);
      if (slot.session.queued()) handed_shares_[slot.session.token()] = {entry.slot, entry.generation};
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
                              why = slot.clock_failed
                                        ? reporter_.clock_loss()
                                        : reporter_.loss(slot.session, slot.messages, now)] { lost(why); });
      break;
    case ActionKind::clean:
      if (slot.session.phase() != Phase::ended || slot.begin_removal()) remove_keys(entry, action);
      break;
    case ActionKind::want_attempt:
    case ActionKind::released:
      break;
  }
}

// Reports the watchdog's latest extension to the user's observer. With `extended`, reports its success. Otherwise
// reports a failure if too few nodes answered, but only once for each extension.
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
  // Pass on the callback of the user's release() only if the lease was still valid. If
  // it had expired, its keys are removed as after a failed attempt, and release() reports already_gone.
  const bool released = action.hand_over == core::HandOver::ours_or_free;
  releases_.start({acquired, session.raise_round()}, entry.value.key, action, waiter,
                  released ? std::exchange(entry.value.released, nullptr) : nullptr);
}

// Answers the user's call. The callback is cleared, so that it runs only once.
void Sessions::answer(Entry& entry, expected<Granted, Error> result) {
  auto done = std::exchange(entry.value.acquired, nullptr);
  if (!done) return;
  --pending_;
  scheduler_.call_back(
      [done = std::move(done), result = std::move(result)]() mutable { done(std::move(result)); });
}

void Sessions::reject(Entry& entry, Error why) {
  answer(entry, unexpected<Error>(std::move(why)));
  drop(entry);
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
  admission_.on_ended(entry);
  if (!handed_shares_.empty()) handed_shares_.erase(entry.value.session.token());
  slots_.remove(entry);
}

// ---- parts of a call for several locks

core::Arrival Sessions::arrival_at(core::Instant then) const {
  const core::Instant now = scheduler_.now();
  const core::Arrival time = node_clocks_.now(requests_.nodes(), now);
  return time == core::kNoArrival ? time
                                  : std::max<core::Arrival>(time - core::elapsed(then, now).count(), 1);
}

CallId Sessions::acquire_part(const LockName& name, const AcquireOptions& options, const Part& part,
                              AcquireCallback done, LeaseEvents events) {
  core::Session::Setup setup = setup_for(options);
  setup.give_up_at = part.give_up_at;
  setup.attempt_only = part.attempt_only;
  setup.contended = part.contended;
  setup.arrival = part.arrival;
  Entry& entry = add(name, options, setup, std::move(done), std::move(events));
  entry.value.order = part.order;
  entry.value.part = part.id;
  admission_.enter_in_order(entry);
  return {entry.slot, entry.generation};
}

void Sessions::give_up(CallId call) {
  scheduler_.begin_later([this, call] {
    Entry* entry = find(call);
    if (entry == nullptr) return;
    const bool held = entry->value.session.phase() == Phase::held;
    if (held && entry->value.session.setup().queue && admission_.earlier_waits(call))
      return admission_.hand_on(*entry);
    step(*entry, {.kind = held ? core::EventKind::release : core::EventKind::cancel, .at_once = true});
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

}  // namespace redlock::client
