// The calls of Sessions: what its owner may ask of a session.
#include "lock/client/calls/sessions.h"

#include <algorithm>
#include <string>
#include <utility>

namespace redlock::client {

// ---- requests --------------------------------------------------------------------------------------------

SessionEntry& Sessions::open(std::string_view name, Call& call, std::optional<core::CallMode> mode) {
  Entry& entry = slots_.add();
  SessionSlot& slot = entry.value;
  core::Session::Setup setup = call.setup;
  setup.mode = mode.value_or(setup.mode);
  slot.session = core::Session(setup);
  slot.is_adoption_lock = call.is_adoption_lock;
  slot.key.assign(slot.prefix(context_.config)).append(name);
  slot.tag_generation = entry.generation;
  slot.token_prefix = call.token_prefix;
  slot.note = call.note;
  slot.value = call.value;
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
  slot.note = call.note;
  slot.value = call.value;
  slot.call = &call;
  call.session = &entry;
}

Granted Sessions::grant(SessionEntry& entry, core::Instant now) {
  SessionSlot& slot = entry.value;
  slot.order = slot.call->order;
  slot.part = slot.call->part;
  slot.events = std::move(slot.call->events);
  slot.granted_at = now.boot;
  if (slot.session.adopted()) notes_.on_extended(slot, now);
  notes_.on_granted(slot, now);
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
  answer_extension(slot, unexpected<Error>(Error{ErrorCode::lost, "", {}, {}}));
  if (auto done = std::exchange(slot.released, nullptr))
    scheduler_.call_back([done = std::move(done)] { done(Released::released, {}); });
  ++entry.generation;
  slot.note.swap(next.note);
  slot.call = &next;
  next.session = &entry;
  scheduler_.set_timer({Machine::session, entry.slot}, slot.session.deadline(now));
  return grant(entry, now);
}

Error Sessions::error_of(const SessionEntry* entry, ErrorCode why) const {
  if (entry == nullptr) return {why, {}, {}, {}};
  return context_.reporter.error(why, entry->value.session.votes(), entry->value.messages);
}

core::Arrival Sessions::arrival_at(core::Instant then) const {
  const core::Instant now = scheduler_.now();
  const core::Arrival time = node_clocks_.now(context_.nodes, now);
  return time == core::kNoArrival ? time
                                  : std::max<core::Arrival>(time - core::elapsed(then, now).count(), 1);
}

// ---- leases ----------------------------------------------------------------------------------------------

expected<void, Error> Sessions::extend(CallId lease, std::optional<core::Millis> ttl, ExtendCallback done) {
  if (closed_) return unexpected<Error>(Error{ErrorCode::closed, "", {}, {}});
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

void Sessions::release(CallId lease, ReleaseCallback done, bool at_once, TokenIs token, ReleaseWait wait) {
  scheduler_.begin_later([this, lease, at_once, token, wait, done = std::move(done)]() mutable {
    Entry* entry = find(lease);
    if (entry && entry->value.holds()) {
      entry->value.released = std::move(done);
      entry->value.release_wait = wait;
      if (closed_ || !listener_.pass_on(*entry, token, at_once))
        step(*entry, {.kind = EventKind::release, .at_once = at_once});
      return;
    }
    if (done) scheduler_.call_back([done = std::move(done)] { done(Released::already_gone, {}); });
  });
}

void Sessions::close() {
  closed_ = true;
  scheduler_.begin_later([this] {
    slots_.each([&](Entry& entry) {
      if (entry.value.holds()) step(entry, {.kind = EventKind::release});
    });
  });
}

const SessionSlot* Sessions::held(CallId lease) {
  const Entry* entry = find(lease);
  return entry && entry->value.holds() ? &entry->value : nullptr;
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

core::Instant Sessions::join(CallId lease, const core::CommonLease& common, std::shared_ptr<KeyFate> keys) {
  Entry& entry = *find(lease);
  const core::Instant now = scheduler_.now();
  entry.value.events.keys = std::move(keys);
  entry.value.session.join(common, now);
  scheduler_.set_timer({Machine::session, entry.slot}, entry.value.session.deadline(now));
  return entry.value.session.valid_until();
}

}  // namespace redlock::client
