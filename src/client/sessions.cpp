// How calls begin, wait for each other and end, and how events reach them. See sessions.h. A *session* is the
// state machine of one call, and of the lease that it wins.
#include "client/sessions.h"

#include <string>
#include <utility>

#include "core/guard_facts.h"

namespace redlock::client {

using core::EventKind;
using Phase = core::Session::Phase;

// ---- calls -----------------------------------------------------------------------------------------------

std::optional<Error> Sessions::refusal(const LockName& name) const {
  if (config_.prefix.empty() && name.str().starts_with(core::kOwnKeys))
    return Error{ErrorCode::invalid,
                 "the name begins with " + std::string(core::kOwnKeys) +
                     ", and there is no prefix: its key could be one of the guard's",
                 {},
                 {}};
  if (closed_) return Error{ErrorCode::closed, "", {}, {}};
  if (pending_ < config_.max_pending_calls) return std::nullopt;
  return Error{
      ErrorCode::overloaded, "as many calls as max_pending_calls allows await their answer already", {}, {}};
}

Sessions::Entry& Sessions::add(const LockName& name, const AcquireOptions& options, core::Sharing sharing,
                               AcquireCallback done, LeaseEvents events) {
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
  setup.sharing = sharing;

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
  Entry& entry = add(name, options, sharing, std::move(done), std::move(events));
  if (patient) {
    core::Session::Setup setup = entry.value.session.setup();
    setup.patience = options.wait;
    entry.value.session = core::Session(setup);
  }
  const CallId call{entry.slot, entry.generation};
  const bool once = entry.value.session.setup().once;
  switch (queue_.enter(name_of(entry), call, once ? 0 : config_.max_waiters_per_name)) {
    case LocalQueue::Admission::head:
      heads_.add(call);
      scheduler_.wake_at_iteration_end();
      break;
    case LocalQueue::Admission::waiting:
      if (entry.value.give_up_at) {
        scheduler_.set_timer({Machine::session, call.slot}, entry.value.give_up_at);
        scheduler_.arm();
      }
      break;
    case LocalQueue::Admission::full:
      if (!once) {
        --pending_;
        slots_.remove(entry);
        return unexpected<Error>(
            Error{ErrorCode::overloaded,
                  "as many callers as max_waiters_per_name allows wait for this name already",
                  {},
                  {}});
      }
      try_again(call);
      break;
  }
  return call;
}

// Called for a call with `wait` = 0 while another caller in this process has the lock. That caller may have
// called release() in this loop iteration, but a release begins only at the end of the iteration. So the call
// tries once more at that time.
void Sessions::try_again(CallId call) {
  scheduler_.begin_later([this, call] {
    Entry* entry = find(call);
    if (entry == nullptr) return;
    if (queue_.enter(name_of(*entry), call, 0) == LocalQueue::Admission::head) {
      heads_.add(call);
    } else if (entry->value.session.setup().sharing != core::Sharing::exclusive) {
      begin_beside_the_queue(*entry);
    } else {
      expire_in_queue(*entry);
    }
  });
}

expected<CallId, Error> Sessions::adopt(const LockName& name, Token token, core::Fencing fencing,
                                        const AcquireOptions& options, AcquireCallback done,
                                        LeaseEvents events) {
  if (auto why = refusal(name)) return unexpected<Error>(std::move(*why));
  const Entry& entry = add(name, options, core::Sharing::exclusive, std::move(done), std::move(events));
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
  if (closed_) return unexpected<Error>(Error{ErrorCode::closed, "", {}, {}});
  Entry* now_held = find(lease);
  if (now_held && now_held->value.extended)
    return unexpected<Error>(
        Error{ErrorCode::overloaded, "an extension of this lease is under way already", {}, {}});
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
      release_done_ = std::move(done);
      step(*entry, {.kind = EventKind::release, .flag = at_once});
      // If the lease was still valid, step() has taken the callback, and `done` becomes empty. Otherwise the
      // lease was lost, and the callback gets already_gone below.
      done = std::exchange(release_done_, nullptr);
    }
    if (done) scheduler_.call_back([done = std::move(done)] { done(Released::already_gone, {}); });
  });
}

void Sessions::close() {
  closed_ = true;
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
  // A note with a value is there already. Meanwhile another process may have stored a newer one.
  if (entry->value.value.empty())
    notes_.store(entry->value, scheduler_.now(), entry->value.session.setup().ttl);
  drop(*entry);
}

// ---- the local queue: calls of this client for the same lock ---------------------------------------------

void Sessions::begin_heads() {
  while (!heads_.empty())
    heads_.work_off([this](CallId call) {
      Entry* head = find(call);
      if (head && head->value.session.phase() == Phase::idle) begin(*head);
    });
}

void Sessions::begin(Entry& entry) {
  core::Session::Setup setup = entry.value.session.setup();
  if (setup.patience) {
    setup.give_up_at = scheduler_.now() + core::Micros{*setup.patience};
    entry.value.session = core::Session(setup);
  } else if (entry.value.give_up_at && core::passed(*entry.value.give_up_at, scheduler_.now())) {
    expire_in_queue(entry);
    return;
  }
  const bool wait_at_once = !contended_.empty() && contended_.has(name_of(entry), scheduler_.now());
  step(entry, {.kind = EventKind::begin, .flag = wait_at_once});
}

// Starts a call with `wait` = 0 that wants a share of the lock, while another caller in this process asks for
// the lock. Both may get a share. The nodes' wait queues have only one entry for each client, so this call
// must not use them.
void Sessions::begin_beside_the_queue(Entry& entry) {
  core::Session::Setup setup = entry.value.session.setup();
  setup.queue = false;
  entry.value.session = core::Session(setup);
  begin(entry);
}

// Called when a call ran out of time before it asked any node, because another caller in this process holds
// the lock or is ahead in the local queue. Ends the call, unless it is a patient one that goes on.
void Sessions::expire_in_queue(Entry& entry) {
  Error why{ErrorCode::contended, "another caller in this process holds or awaits the lock", {}, {}};
  const auto head = queue_.head(name_of(entry));
  const Entry* first = head ? find(*head) : nullptr;
  // The first caller in the local queue may wait because nodes fail, not because another client has the lock.
  // Then report that failure, since it also kept this call waiting.
  const bool failing =
      first && first != &entry &&
      (first->value.session.phase() == Phase::backing_off || first->value.awaits_hand_over) &&
      first->value.session.last_error() != ErrorCode::contended;
  if (waits_on_in_queue(entry, failing)) return;
  if (failing)
    why = reporter_.error(first->value.session.last_error(), first->value.session.votes(),
                          first->value.messages);
  answer(entry, unexpected<Error>(std::move(why)));
  drop(entry);
}

// Returns true if the call goes on after its deadline. Only a `patient` call (client.h) does so. Even such a
// call ends if nodes were missing or too slow at two deadlines in a row. This function is for calls behind
// the first one in the local queue. For the first one, core::Acquisition::gives_up() decides in the same way.
bool Sessions::waits_on_in_queue(Entry& entry, bool nodes_failed) {
  const auto& patience = entry.value.session.setup().patience;
  if (!patience || (nodes_failed && entry.value.nodes_failed)) return false;
  entry.value.nodes_failed = nodes_failed;
  entry.value.give_up_at = scheduler_.now() + core::Micros{*patience};
  scheduler_.set_timer({Machine::session, entry.slot}, entry.value.give_up_at);
  return true;
}

// ---- events ----------------------------------------------------------------------------------------------

void Sessions::on_timer(std::uint32_t slot) {
  slots_.each_at(slot, [&](Entry& entry) {
    if (entry.value.session.phase() != Phase::idle) return step(entry, {});
    // This call still waits in the local queue, so only its deadline matters.
    if (entry.value.give_up_at && core::passed(*entry.value.give_up_at, scheduler_.now()))
      expire_in_queue(entry);
  });
}

const std::string* Sessions::key_of(RequestTag tag) {
  const Entry* entry = slots_.find(tag.slot, tag.generation);
  return entry ? &entry->value.key : nullptr;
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
      step(entry, {.kind = EventKind::subscribed, .node = node, .flag = subscribed});
  });
}

// Called when this machine's clock stood still, as in a paused virtual machine. Votes and leases are then
// unreliable. Calls that wait only in the local queue have neither, so they go on as before.
void Sessions::invalidate() {
  slots_.each([&](Entry& entry) {
    const core::Session& session = entry.value.session;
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
  const auto head = queue_.head(key.substr(config_.prefix.size()));
  const Entry* entry = head ? find(*head) : nullptr;
  if (entry == nullptr || !entry->value.session.waits_in_queue()) return std::nullopt;
  if (entry->value.session.token() != token) return std::nullopt;
  return head;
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

}  // namespace redlock::client
