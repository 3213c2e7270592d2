// The calls of Sessions: what its owner may ask of a session.
#include "lock/client/calls/sessions.h"

#include <algorithm>
#include <string>
#include <utility>

#include "lock/core/guard/guard_facts.h"

namespace redlock::client {

// ---- calls -----------------------------------------------------------------------------------------------

std::optional<Error> Sessions::refusal(const LockName& name) const {
  if (context_.config.prefix.empty() && name.str().starts_with(core::kOwnKeys))
    return Error{ErrorCode::invalid,
                 "a lock name cannot start with '" + std::string(core::kOwnKeys) +
                     "' when the prefix is empty, because such names are reserved for internal keys",
                 {},
                 {}};
  if (admission_.is_closed()) return Error{ErrorCode::closed, "", {}, {}};
  if (pending_ < context_.config.max_pending_calls) return std::nullopt;
  return Error{ErrorCode::overloaded, "too many calls are pending (max_pending_calls)", {}, {}};
}

core::Session::Setup Sessions::setup_for(const AcquireOptions& options) const {
  core::Session::Setup setup;
  setup.nodes = context_.nodes;
  setup.ttl = options.ttl;
  setup.min_validity = options.min_validity;
  setup.once = options.wait && options.wait->count() == 0;
  if (options.wait && !setup.once) setup.give_up_at = scheduler_.now() + core::Micros{*options.wait};
  setup.max_hold = options.max_hold;
  setup.min_hold = options.min_hold;
  setup.watchdog = options.watchdog;
  setup.want_time_left = options.want_time_left;
  setup.fenced = options.fencing;
  setup.queue = context_.subscriptions.waiter() != core::kNobody;
  setup.max_ttl = context_.config.max_ttl;
  return setup;
}

Sessions::Entry& Sessions::add(const LockName& name, const AcquireOptions& options,
                               const core::Session::Setup& setup, AcquireCallback done, LeaseEvents events) {
  Entry& entry = slots_.add();
  SessionSlot& slot = entry.value;
  slot.session = core::Session(setup);
  slot.key.assign(context_.config.prefix).append(name.str());
  slot.tag_generation = entry.generation;
  slot.acquired = std::move(done);
  slot.events = std::move(events);
  slot.give_up_at = setup.give_up_at;
  slot.order = next_order();
  slot.note = options.note;
  slot.value = options.value;
  ++pending_;
  return entry;
}

expected<CallId, Error> Sessions::acquire(const core::LockRequest& request, AcquireCallback done,
                                          LeaseEvents events) {
  if (auto why = refusal(request.name)) return unexpected<Error>(std::move(*why));
  core::Session::Setup setup = setup_for(request.options);
  setup.sharing = request.sharing;
  if (request.patient) setup.outage_timeout = request.options.wait;
  Entry& entry = add(request.name, request.options, setup, std::move(done), std::move(events));
  const CallId call{entry.slot, entry.generation};
  if (request.adopted) {
    scheduler_.begin_later([this, call, lease = *request.adopted] {
      if (Entry* entry = find(call))
        step(*entry, {.kind = EventKind::adopt, .token = lease.token, .fencing = to_fencing(lease.fencing)});
    });
    return call;
  }
  if (admission_.enter(entry)) return call;
  --pending_;
  slots_.remove(entry);
  return unexpected<Error>(Error{
      ErrorCode::overloaded, "too many callers are waiting for this lock (max_waiters_per_name)", {}, {}});
}

void Sessions::cancel(CallId call) {
  if (Entry* entry = find(call)) entry->value.is_cancelled = true;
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

void Sessions::release(CallId lease, ReleaseCallback done, bool at_once, TokenIs token) {
  scheduler_.begin_later([this, lease, at_once, token, done = std::move(done)]() mutable {
    Entry* entry = find(lease);
    if (entry && entry->value.session.phase() == Phase::held) {
      entry->value.released = std::move(done);
      if (!pass_on(*entry, token, at_once)) step(*entry, {.kind = EventKind::release, .at_once = at_once});
      return;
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
  // Do not store a note with a value again. The nodes have it already, and another process may have replaced
  // it with a newer one.
  if (entry->value.value.empty())
    notes_.store(entry->value, scheduler_.now(), entry->value.session.setup().ttl);
  drop(*entry);
}

// ---- parts of a call for several locks

core::Arrival Sessions::arrival_at(core::Instant then) const {
  const core::Instant now = scheduler_.now();
  const core::Arrival time = node_clocks_.now(context_.nodes, now);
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
