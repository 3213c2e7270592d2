// The common lease of several locks, from the moment when all of them are held. Each of these locks is a
// *part* of the call, and has a session of its own.
#include <algorithm>
#include <memory>
#include <utility>

#include "lock/client/multi/multi_calls.h"
#include "lock/core/vote/validity.h"

namespace redlock::client {

using State = core::MultiAcquisition::State;

// ---- before the common lease is granted ------------------------------------------------------------------

// Prepares the common lease when all locks are held:
//   - A lock is extended if less time is left than the caller asked for (min_validity).
//   - Without a watchdog, nothing extends the locks later. So if the call got them at different times, all
//     are extended to a full ttl now.
//   - The common lease gets the largest fencing token of its locks. The fencing counters of the other locks
//     are raised to this token.
void MultiCalls::finish(CallEntry& entry) {
  Call& call = entry.value;
  const core::Instant now = scheduler_.now();
  const core::Micros least = std::max(core::Micros{call.options.min_validity}, core::kSignalMargin);
  const bool renews_all = call.machine.waited() && !call.options.watchdog;
  call.rounds = 0;
  call.fencing = core::kNoFencing;
  each_part(call, [&](PartEntry& part) { call.fencing = std::max(call.fencing, part.value.fencing); });
  each_part(call, [&](PartEntry& part) {
    if (part.value.fencing < call.fencing) begin_raise(part, call);
    if (!renews_all && core::remaining(part.value.valid_until, now) > least) return;
    const PartId id{part.slot, part.generation};
    const auto begun = sessions_.extend(
        part.value.session, std::nullopt, [this, id](const expected<core::Instant, Error>& end) {
          PartEntry* part = find(id);
          if (part == nullptr) return;
          if (end) part->value.valid_until = *end;
          after_round(call_of(*part), end ? std::nullopt : std::optional(end.error().code));
        });
    if (begun) ++call.rounds;  // otherwise the client is closing, and nothing is left to prepare
  });
  if (call.rounds == 0) conclude(entry);
}

void MultiCalls::begin_raise(PartEntry& part, Call& call) {
  const SessionSlot* held = sessions_.held(part.value.session);
  if (held == nullptr) return;
  ++call.rounds;
  part.value.round = core::next(part.value.round);
  part.value.raise =
      core::CounterRaise(context_.nodes, part.value.token, call.fencing, context_.config.max_ttl,
                         call.options.ttl, part.value.round, scheduler_.now(), sends_);
  for (const core::Action& action : sends_)
    send(context_, action, held->key, {part.slot, part.generation, {}, Machine::multi});
  sends_.clear();
}

void MultiCalls::after_round(CallEntry& entry, std::optional<ErrorCode> failure) {
  Call& call = entry.value;
  if (call.machine.state() != State::finishing) return;
  if (failure) {
    // The caller has no lease to lose yet, and may go on waiting.
    if (failure == ErrorCode::lost) failure = ErrorCode::contended;
    call.machine.on_unfinished(*failure, scheduler_.now(), actions_);
  } else if (--call.rounds == 0) {
    conclude(entry);
  }
  run(entry);
}

void MultiCalls::conclude(CallEntry& entry) {
  Call& call = entry.value;
  bool all = true;
  each_part(call, [&](PartEntry& part) { all = all && sessions_.held(part.value.session) != nullptr; });
  if (!all) return;  // one lock is lost already, and on_lost() will be called next
  find_end(call);
  const core::Instant now = scheduler_.now();
  const core::Micros least = std::max(core::Micros{call.options.min_validity}, core::kSignalMargin);
  if (core::remaining(call.valid_until, now) > least) {
    call.machine.on_finished(actions_);
  } else {
    call.machine.on_unfinished(ErrorCode::too_slow, now, actions_);
  }
}

void MultiCalls::grant(CallEntry& entry) {
  Call& call = entry.value;
  core::CommonLease common;
  common.watchdog = call.options.watchdog;
  common.max_hold = call.options.max_hold;
  common.min_hold = call.options.min_hold;
  common.fencing = call.fencing;
  Granted granted;
  granted.call = {entry.slot | kMulti, entry.generation};
  granted.fencing = call.fencing;
  granted.nodes = std::move(call.nodes);
  each_part(call, [&](PartEntry& part) {
    part.value.valid_until = sessions_.join(part.value.session, common, call.events.keys);
    granted.all.push_back(part.value.token);
  });
  find_end(call);
  granted.token = granted.all.front();
  granted.valid_until = call.valid_until;
  call.held = true;
  scheduler_.clear_timer({Machine::multi, entry.slot});
  scheduler_.call_back(
      [done = std::move(call.done), granted = std::move(granted)]() mutable { done(std::move(granted)); });
}

// ---- while the common lease is held ----------------------------------------------------------------------

// Finds the end of the common lease: it ends as soon as any of its locks does. Each end has one value for
// CLOCK_BOOTTIME and one for CLOCK_MONOTONIC_RAW (lock/core/base/time.h). So this takes the earliest value
// for each clock.
void MultiCalls::find_end(Call& call) {
  std::optional<core::Instant> first;
  each_part(call, [&](const PartEntry& part) {
    const core::Instant end = part.value.valid_until;
    first = first ? core::within_both(*first, end) : end;
  });
  if (first) call.valid_until = *first;
}

void MultiCalls::on_extended(PartId id, core::Instant end) {
  PartEntry* part = find(id);
  if (part == nullptr) return;
  CallEntry& entry = call_of(*part);
  Call& call = entry.value;
  const core::Instant before = std::exchange(part->value.valid_until, end);
  const bool was_first = before.boot == call.valid_until.boot || before.raw == call.valid_until.raw;
  if (!call.held || !was_first) return;
  const core::Instant end_before = call.valid_until;
  find_end(call);
  if (call.valid_until != end_before && call.events.extended) call.events.extended(call.valid_until);
}

void MultiCalls::on_lost(PartId id, Error why) {
  PartEntry* part = find(id);
  if (part == nullptr) return;
  CallEntry& entry = call_of(*part);
  Call& call = entry.value;
  const int name = part->value.name;
  drop_part(*part);
  if (!call.held) {
    call.machine.on_lost(name, scheduler_.now(), actions_);
    return run(entry);
  }
  name_lock(why, call, name);
  end_parts(call);
  if (call.events.lost)
    scheduler_.call_back(
        [lost = std::move(call.events.lost), why = std::move(why)]() mutable { lost(std::move(why)); });
  calls_.remove(entry);
}

// ---- extending and releasing the common lease ------------------------------------------------------------

struct MultiCalls::Extension {
  int open = 0;
  std::optional<Error> error;
  ExtendCallback done;
};

expected<void, Error> MultiCalls::extend(CallId lease, std::optional<core::Millis> ttl, ExtendCallback done) {
  CallEntry* entry = find(lease);
  // The common lease has ended, or has not begun. `sessions_` does not know its id, and so reports it as
  // lost.
  if (entry == nullptr || !entry->value.held) return sessions_.extend(lease, ttl, std::move(done));
  if (entry->value.extending)
    return unexpected<Error>(Error{ErrorCode::overloaded, "this lease is already being extended", {}, {}});
  const auto all = std::make_shared<Extension>();
  all->done = std::move(done);
  expected<void, Error> begun;
  each_part(entry->value, [&](const PartEntry& part) {
    if (!begun) return;
    const PartId id{part.slot, part.generation};
    begun =
        sessions_.extend(part.value.session, ttl, [this, lease, id, all](expected<core::Instant, Error> end) {
          // Update the end of the common lease now, not only when all locks are extended. Otherwise the user
          // could see the old end pass, although the lease is still valid.
          if (end) on_extended(id, *end);
          if (!end && (!all->error || end.error().code == ErrorCode::lost))
            all->error = std::move(end.error());
          if (--all->open == 0) answer_extension(lease, *all);
        });
    if (begun) ++all->open;
  });
  if (begun) entry->value.extending = true;
  return begun;
}

void MultiCalls::answer_extension(CallId lease, Extension& all) {
  CallEntry* entry = find(lease);
  if (entry != nullptr) {
    entry->value.extending = false;
    find_end(entry->value);
  } else if (!all.error) {
    all.error = Error{ErrorCode::lost, "", {}, {}};
  }
  if (all.error) return all.done(unexpected<Error>(std::move(*all.error)));
  all.done(entry->value.valid_until);
}

struct MultiCalls::Release {
  int open = 0;
  Released result = Released::released;
  Reports nodes;
  ReleaseCallback done;
};

// Each lock is released on its own, but the callback gets one result: the worst of all. It also gets what the
// nodes answered about the lock with that result.
void MultiCalls::release(CallId lease, ReleaseCallback done, bool at_once) {
  CallEntry* entry = find(lease);
  if (entry == nullptr || !entry->value.held) return sessions_.release(lease, std::move(done), at_once);
  const std::vector<CallId> sessions = split(lease);
  if (!done) {
    for (const CallId session : sessions) sessions_.release(session, {}, at_once);
    return;
  }
  const auto all = std::make_shared<Release>();
  all->open = static_cast<int>(sessions.size());
  all->done = std::move(done);
  for (const CallId session : sessions)
    sessions_.release(
        session,
        [all](Released result, const Reports& nodes) {
          if (result >= all->result) {
            all->result = result;
            all->nodes = nodes;
          }
          if (--all->open == 0) all->done(all->result, all->nodes);
        },
        at_once);
}

std::vector<CallId> MultiCalls::split(CallId lease) {
  std::vector<CallId> sessions;
  CallEntry* entry = find(lease);
  if (entry == nullptr || !entry->value.held) return sessions;
  each_part(entry->value, [&](PartEntry& part) {
    sessions.push_back(part.value.session);
    parts_.remove(part);
  });
  calls_.remove(*entry);
  return sessions;
}

void MultiCalls::close() {
  scheduler_.begin_later([this] {
    calls_.each([&](CallEntry& entry) {
      Call& call = entry.value;
      each_part(call, [&](PartEntry& part) { parts_.remove(part); });
      if (!call.held)
        scheduler_.call_back([done = std::move(call.done)] {
          done(unexpected<Error>(Error{ErrorCode::closed, "", {}, {}}));
        });
      scheduler_.clear_timer({Machine::multi, entry.slot});
      calls_.remove(entry);
    });
  });
}

}  // namespace redlock::client
