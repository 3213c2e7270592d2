#include "lock/client/calls/sessions.h"

#include <algorithm>
#include <chrono>
#include <memory>
#include <string>
#include <utility>
#include <variant>

#include "lock/client/calls/local_queue.h"

namespace redlock::client {

// ---- requests --------------------------------------------------------------------------------------------

SessionEntry& Sessions::open(std::string_view name, Call& call, std::optional<core::CallMode> mode) {
  REDLOCK_ASSERT(call.session == nullptr);
  Entry& entry = slots_.add();
  SessionSlot& slot = entry.value;
  core::Session::Setup setup = call.setup;
  setup.mode = mode.value_or(setup.mode);
  slot.session = core::Session(setup);
  slot.item.slot = entry.slot;
  slot.keys = call.spec.keys;
  slot.key.assign(slot.prefix(context_.config)).append(name);
  slot.tag_generation = entry.generation;
  slot.note.text = call.note;
  slot.note.value = call.value;
  slot.call = &call;
  call.session = &entry;
  return entry;
}

// A note that went with the attempt would show the former call's value. The grant stores the right one.
void Sessions::serve(SessionEntry& entry, Call& call) {
  SessionSlot& slot = entry.value;
  if (slot.call == &call) return;
  if (slot.call != nullptr) slot.call->session = nullptr;
  if (!HolderNotes::also_describe(slot, call)) notes_.on_ended(slot);
  slot.session.serve(call.setup);
  slot.note.text = call.note;
  slot.note.value = call.value;
  slot.call = &call;
  call.session = &entry;
}

Granted Sessions::grant(SessionEntry& entry, core::Instant now) {
  SessionSlot& slot = entry.value;
  slot.holder.order = slot.call->spec.order;
  slot.holder.part = slot.call->spec.part;
  if (!slot.holder.part.is_set()) slot.holder.known_as = CallId{entry.slot, entry.generation};
  slot.holder.events = std::move(slot.call->events);
  slot.note.granted_at = now.boot;
  if (slot.session.adopted()) notes_.on_extended(slot, now);
  notes_.on_granted(slot, now);
  // Passing a lease on within a cohort must cost no request, so its note waits for the first extension.
  if (entry.generation == slot.tag_generation) notes_.on_fenced(slot, now);
  return {{entry.slot, entry.generation},
          slot.session.token(),
          slot.session.valid_until(),
          slot.session.fencing(),
          context_.reporter.reports(slot.session.votes(), slot.messages),
          {},
          entry.generation != slot.tag_generation};
}

// The session stays in its slot, because replies to its requests may still arrive. It gets a new id.
Granted Sessions::pass_on(SessionEntry& entry, Call& next, core::Instant now) {
  SessionSlot& slot = entry.value;
  scheduler_.answer(slot.holder.extended, core::failure(ErrorCode::lost));
  scheduler_.answer(slot.holder.released, Released::released, Reports());
  ++entry.generation;
  slot.note.text.swap(next.note);
  slot.call = &next;
  next.session = &entry;
  scheduler_.set_timer({Machine::session, entry.slot}, slot.session.deadline(now));
  return grant(entry, now);
}

// A call may end during a retry. Until the nodes have answered that, their earlier answers explain the error.
Error Sessions::error_of(const SessionEntry* entry, ErrorCode why) const {
  if (entry == nullptr) return core::error(why);
  const SessionSlot& slot = entry->value;
  const core::Votes& votes = slot.session.votes();
  if (slot.fault && slot.fault->code == why && votes.tally().verdict() != core::Verdict::lost)
    return *slot.fault;
  return context_.reporter.error(why, votes, slot.messages);
}

core::Arrival Sessions::arrival_at(core::Instant then) const {
  const core::Instant now = scheduler_.now();
  const core::Arrival time = node_clocks_.now(context_.nodes, now);
  return time == core::kNoArrival ? time
                                  : std::max<core::Arrival>(time - core::elapsed(then, now).count(), 1);
}

void Sessions::check_invariants() {
  slots_.each([](const Entry& entry) {
    const SessionSlot& slot = entry.value;
    REDLOCK_ASSERT(slot.holds() ? slot.call == nullptr
                                : slot.call != nullptr && slot.call->session == &entry);
    REDLOCK_ASSERT(slot.queue == nullptr || slot.queue->session() == &entry);
  });
}

// ---- leases ----------------------------------------------------------------------------------------------

expected<void, Error> Sessions::extend(CallId lease, std::optional<core::Millis> ttl, ExtendCallback done) {
  if (closed_) return core::failure(ErrorCode::closed);
  Entry* now_held = find(lease);
  if (now_held && now_held->value.holder.extended)
    return core::failure(ErrorCode::overloaded, "this lease is already being extended");
  // Give the callback to the session now. If the lease ends before the extension starts, the session can then
  // still answer the caller.
  if (now_held) now_held->value.holder.extended = std::exchange(done, nullptr);
  scheduler_.begin_later([this, lease, ttl, done = std::move(done)]() mutable {
    Entry* const entry = find(lease);
    if (entry == nullptr) return scheduler_.answer(done, core::failure(ErrorCode::lost));
    step(*entry, {.kind = EventKind::extend, .ttl = ttl.value_or(entry->value.session.setup().ttl)});
  });
  return {};
}

void Sessions::release(CallId lease, ReleaseCallback done, bool at_once, TokenIs token, ReleaseWait wait) {
  scheduler_.begin_later([this, lease, at_once, token, wait, done = std::move(done)]() mutable {
    lost_keys_.release(lease);
    if (held(lease) == nullptr) return scheduler_.answer(done, Released::already_gone, Reports());
    Entry& entry = *find(lease);
    entry.value.holder.released = std::move(done);
    entry.value.holder.release_wait = wait;
    if (closed_ || !listener_.pass_on(entry, token, at_once))
      step(entry, {.kind = EventKind::release, .at_once = at_once});
  });
}

void Sessions::close() {
  closed_ = true;
  scheduler_.begin_later([this] {
    slots_.each([&](Entry& entry) {
      if (entry.value.holds()) step(entry, {.kind = EventKind::release});
    });
    lost_keys_.release_all();
  });
}

void Sessions::forget(CallId lease) {
  Entry* entry = find(lease);
  if (entry == nullptr) return;
  // Do not store a note with a value again. The nodes have it already, and another process may have replaced
  // it with a newer one.
  if (entry->value.note.value.empty())
    notes_.store(entry->value, scheduler_.now(), entry->value.session.setup().ttl);
  drop(*entry);
}

core::Instant Sessions::join(CallId lease, CallId all, const core::CommonLease& common,
                             std::shared_ptr<KeyFate> keys, core::Instant now) {
  Entry& entry = *find(lease);
  entry.value.holder.known_as = all;
  entry.value.holder.events.keys = std::move(keys);
  entry.value.session.join(common, now);
  notes_.on_fenced(entry.value, now);
  scheduler_.set_timer({Machine::session, entry.slot}, entry.value.session.deadline(now));
  return entry.value.session.valid_until();
}

// ---- the host's events ------------------------------------------------------------------------------------

void Sessions::on_timer(std::uint32_t slot, core::Instant now) {
  slots_.each_at(slot, [&](Entry& entry) {
    // The timer of a request mostly asks the nodes again. But a waiter may have to give its votes up in time.
    const core::Session& session = entry.value.session;
    const bool may_wait = entry.value.call != nullptr && !session.adopted() &&
                          (!entry.value.awaits_hand_over || session.votes().alike().nodes.empty());
    if (!may_wait || !throttle(entry.value)) step(entry, {.nodes = context_.states.absent(now)});
  });
}

// Returns true if the session's next request must wait for room in the send window. A try without a deadline
// needs its timer to end.
bool Sessions::throttle(SessionSlot& slot) {
  if (context_.backlog.may_send(Send::follow_up)) return false;
  if (slot.session.setup().mode == core::CallMode::try_lock &&
      (slot.call == nullptr || !slot.call->deadline.at()))
    return false;
  if (!slot.item.is_throttled()) context_.backlog.add(slot.item);
  return true;
}

void Sessions::resume(std::uint32_t slot) {
  Entry& entry = slots_.at(slot);
  if (entry.value.session.awaits_token()) return attempt(entry);
  step(entry, {.nodes = context_.states.absent(scheduler_.now())});
}

const std::string* Sessions::key_of(RequestTag tag) {
  const Entry* entry = find(tag);
  return entry && entry->value.keys.extra_ttl == core::Millis{0} ? &entry->value.key : nullptr;
}

bool Sessions::holds(RequestTag tag) {
  const Entry* entry = find(tag);
  return entry != nullptr && entry->value.session.phase() == Phase::held;
}

std::optional<core::Instant> Sessions::end_of_extension(RequestTag tag) {
  const core::Extend& extension = find(tag)->value.session.extension();
  if (extension.round() != tag.round) return std::nullopt;
  return core::vote_end(extension.t0(), extension.ttl());
}

bool Sessions::awaits(RequestTag tag) {
  const Entry* entry = find(tag);
  return entry != nullptr && entry->value.session.concerned_by(tag.round) &&
         entry->value.session.round() == tag.round;
}

void Sessions::on_reply(core::Node node, RequestTag tag, const core::Reply& reply, std::string_view text) {
  Entry* entry = find(tag);
  if (entry == nullptr || !entry->value.session.concerned_by(tag.round))
    releases_.on_reply_to_origin(node, tag, reply);
  if (entry == nullptr) return;
  SessionSlot& slot = entry->value;
  if (reply.node_time != core::Micros{0})
    if (const auto t0 = slot.session.t0_of(tag.round))
      node_clocks_.sample(node, *t0, scheduler_.now(), reply.node_time);
  if (!(text.empty() && slot.messages.empty()) && awaits(tag)) note(slot.messages, node, reply, text);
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

void Sessions::on_node_up(core::Node node) {
  slots_.each([&](Entry& entry) {
    const core::Session& session = entry.value.session;
    if (entry.value.holds() && session.extension().is_stalled())
      step(entry, {.kind = EventKind::connected, .node = node});
  });
}

// Called when this machine's clock stood still, as in a paused virtual machine. Votes and leases are then
// unreliable. Calls that wait only in the local queue have neither, so they go on as before.
void Sessions::invalidate() {
  slots_.each([&](Entry& entry) {
    const core::Session& session = entry.value.session;
    entry.value.holder.clock_failed = session.phase() == Phase::held;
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

SessionEntry* Sessions::awaiting(std::string_view key, Token token) {
  const auto found = in_queue_.find(token);
  Entry* const entry = found != in_queue_.end() ? &slots_.at(found->second) : nullptr;
  return entry != nullptr && entry->value.key == key ? entry : nullptr;
}

// ---- actions ----------------------------------------------------------------------------------------------

using core::ActionKind;

void Sessions::step(Entry& entry, const core::Event& event) {
  const core::Instant now = scheduler_.now();
  if (event.reply.kind != core::ReplyKind::unknown) context_.silent.on_answer(event.node, now);
  actions_.clear();
  entry.value.session.step(event, now, actions_);
  run(entry, now);
}

// Starts an attempt to get the lock. The lease counts from T0, which step() reads before it sends anything
// (rule S2 in docs/internals/protocol.md). Getting random bits takes time. Do it before T0, since after T0 it
// would shorten the lease.
void Sessions::attempt(Entry& entry) {
  if (entry.value.session.round() != core::Round{}) remember_fault(entry);
  notes_.on_ended(entry.value);  // deletes the note of the previous attempt's token
  if (!in_queue_.empty()) in_queue_.erase(entry.value.session.token());
  const Random random = context_.host.random();
  core::Event event;
  event.kind = core::EventKind::attempt;
  event.token = random.token;
  if (const std::uint64_t prefix = entry.value.keys.token_prefix)
    event.token.high = prefix << 32U | (random.token.high & UINT32_MAX);
  event.jitter = random.jitter;
  if (entry.value.session.setup().fenced) event.wall = wall_for_attempt();
  event.nodes = context_.subscriptions.nodes();
  if (entry.value.session.queued()) {
    event.arrival = node_clocks_.now(context_.nodes, scheduler_.now());
    in_queue_[event.token] = entry.slot;
  }
  entry.value.messages.clear();
  step(entry, event);
}

void Sessions::remember_fault(Entry& entry) {
  const core::Finding finding = entry.value.session.finding();
  const bool is_fault = finding.kind == core::Finding::Kind::fault;
  entry.value.fault = is_fault ? std::make_unique<const Error>(error_of(&entry, finding.code)) : nullptr;
}

core::Micros Sessions::wall_for_attempt() {
  if (!is_together_) return context_.host.wall();
  if (!common_wall_) common_wall_ = context_.host.wall();
  return *common_wall_;
}

void Sessions::run(Entry& entry, core::Instant now) {
  for (core::Action& action : actions_) {
    if (auto* extend = std::get_if<core::ExtendRequest>(&action.request))
      extend->ttl += entry.value.keys.extra_ttl;
    if (log_.enabled()) log_.trace(entry.value, action);
    // attempt() overwrites actions_. This is safe, because want_attempt is always the last action. attempt()
    // may also end the session, so do not use `entry` afterwards.
    if (action.kind == ActionKind::want_attempt) {
      if (entry.value.call != nullptr) listener_.on_round(entry, now);
      if (entry.value.session.round() == core::Round{} || !throttle(entry.value)) return attempt(entry);
    }
    run(entry, action, now);
  }
  log_.check(entry.value, now);
  if (entry.value.session.phase() == Phase::ended) return drop(entry);
  if (entry.value.call != nullptr) listener_.on_waiting(entry, now);
  if (entry.value.holder.events.watchdog) report_watchdog(entry.value, now, false);
  entry.value.awaits_hand_over = entry.value.session.waits_in_queue();
  if (entry.value.awaits_hand_over) context_.subscriptions.start();
  scheduler_.set_timer({Machine::session, entry.slot}, entry.value.session.deadline(now));
}

void Sessions::run(Entry& entry, const core::Action& action, core::Instant now) {
  SessionSlot& slot = entry.value;
  switch (action.kind) {
    case ActionKind::send:
      send_request(entry, action, now);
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
      scheduler_.answer(slot.holder.extended, action.end);
      break;
    case ActionKind::extend_failed:
      slot.holder.failed_extension = slot.session.extension().round();
      scheduler_.answer(
          slot.holder.extended,
          unexpected<Error>(
              action.error == ErrorCode::lost
                  ? context_.reporter.loss(slot.session, slot.messages, now)
                  : context_.reporter.error(action.error, slot.session.extension().votes(), slot.messages)));
      break;
    case ActionKind::auto_extended:
      notes_.on_extended(slot, now);
      if (slot.holder.events.watchdog) report_watchdog(slot, now, true);
      if (slot.holder.events.extended)
        scheduler_.call_back([this, call = CallId{entry.slot, entry.generation}, end = action.end] {
          if (const Entry* held = find(call); held && held->value.holder.events.extended)
            held->value.holder.events.extended(end);
        });
      break;
    case ActionKind::lost:
      if (!slot.begin_removal() || !slot.holder.events.lost) break;
      scheduler_.answer(slot.holder.events.lost,
                        slot.holder.clock_failed ? context_.reporter.clock_loss()
                                                 : context_.reporter.loss(slot.session, slot.messages, now));
      break;
    case ActionKind::clean:
      if (slot.holder.removes_until && core::passed(*slot.holder.removes_until, now)) break;
      if (slot.session.phase() != Phase::ended || slot.begin_removal()) remove_keys(entry, action, now);
      break;
    case ActionKind::want_attempt:
    case ActionKind::released:
      break;
  }
}

void Sessions::send_request(Entry& entry, const core::Action& action, core::Instant now) {
  SessionSlot& slot = entry.value;
  if (std::holds_alternative<core::ExtendRequest>(action.request) && action.nodes.count() == context_.nodes)
    slot.messages.clear();
  if (std::holds_alternative<core::AcquireRequest>(action.request)) notes_.on_attempt(slot, now);

  const bool takes_room = action.round == core::Round{1} ||
                          std::holds_alternative<core::AcquireRequest>(action.request) ||
                          std::holds_alternative<core::JoinRequest>(action.request) ||
                          std::holds_alternative<core::EnterRequest>(action.request);
  const RequestTag tag{entry.slot, slot.tag_generation, action.round, Machine::session, takes_room};
  context_.window.protect(action.ttl, now);
  if (takes_room) context_.window.on_sent(action.nodes, now);
  send(context_, action, slot.key, tag, context_.subscriptions.waiter());
}

// Reports the watchdog's latest extension to the user's observer. With `extended`, reports its success.
// Otherwise reports a failure if too few nodes answered, but only once for each extension.
void Sessions::report_watchdog(SessionSlot& slot, core::Instant now, bool extended) {
  const core::Session& session = slot.session;
  if (session.phase() != Phase::held) return;
  const core::Extend& extension = session.extension();
  std::optional<ErrorCode> failure;
  if (!extended) {
    if (!session.fails_to_extend() || slot.holder.extended ||
        slot.holder.failed_extension == extension.round())
      return;
    slot.holder.failed_extension = extension.round();
    failure = extension.reason();
  }
  const WatchdogExtension report{slot.key, session.valid_until(), core::elapsed(extension.t0(), now),
                                 failure};
  slot.holder.events.watchdog(report);
}

void Sessions::remove_keys(Entry& entry, const core::Action& action, core::Instant now) {
  // If the nodes keep the lock until min_hold is over, they also keep the note about its holder.
  if (action.end == core::Instant{}) {
    notes_.on_ended(entry.value);
  } else {
    notes_.store(entry.value, now, std::chrono::ceil<core::Millis>(core::remaining(action.end, now)));
  }
  const core::Session& session = entry.value.session;
  const RequestTag acquired{entry.slot, entry.value.tag_generation, session.first_round(), Machine::session};
  const Releases::Origin origin{acquired, session.raise_round()};
  const bool released = action.hand_over == core::HandOver::ours_or_free;
  if (const SessionSlot& slot = entry.value; !released && slot.is_still_promised(now)) {
    const core::Instant expired = now + core::Micros{core::max_key_lifetime(context_.config.max_ttl)};
    return lost_keys_.keep(*slot.holder.known_as,
                           {origin, slot.key, action, slot.holder.removes_until.value_or(expired)});
  }
  // The nodes never hand the lock to the client `waiter`. Normally that is this client, because the next
  // caller in its local queue asks for the lock anyway. But an adopted lease, a share, or a lease that yields
  // to an earlier call is not in the local queue. Another request of this client may then wait on the nodes.
  // So `waiter` is kNobody, and that request can get the lock.
  const bool others_may_wait =
      entry.value.queue == nullptr || session.setup().sharing != core::Sharing::exclusive;
  const core::Waiter waiter = others_may_wait ? core::kNobody : context_.subscriptions.waiter();
  // Pass on the callback of the user's release() only if the lease was still valid. If
  // it had expired, its keys are removed as after a failed attempt, and release() reports already_gone.
  releases_.start(origin, entry.value.key, action, waiter,
                  released ? std::exchange(entry.value.holder.released, nullptr) : nullptr,
                  entry.value.holder.release_wait);
}

// Ends a session. The next caller for the same lock starts in this loop iteration. Its requests reach each
// node after those that remove the keys of this session.
void Sessions::drop(Entry& entry) {
  scheduler_.clear_timer({Machine::session, entry.slot});
  context_.backlog.remove(entry.value.item);
  SessionSlot::Holder& holder = entry.value.holder;
  if (holder.extended) scheduler_.answer(holder.extended, core::failure(ErrorCode::lost));
  // remove_keys() has taken this callback unless the lease was already lost.
  if (holder.released) scheduler_.answer(holder.released, Released::already_gone, Reports());
  listener_.on_ended(entry);
  if (!in_queue_.empty()) in_queue_.erase(entry.value.session.token());
  slots_.remove(entry);
}

}  // namespace redlock::client
