// Observing must not slow down a program that takes many locks. So records are reused, with the strings of
// their events. The callbacks capture only a record's id, which std::function stores without allocating
// memory.
#include "lock/client/observe/observed_calls.h"

#include <algorithm>
#include <string>
#include <string_view>
#include <utility>

#include "lock/client/calls/adoptions.h"
#include "lock/client/calls/ticket.h"
#include "lock/client/multi/multi_calls.h"
#include "lock/core/base/hex.h"

namespace redlock::client {
namespace {

// How many digits of a token an event shows: enough to tell locks apart, but too few to release one.
constexpr std::size_t kShownDigits = 8;

// Writes the first digits of Token::to_string().
void write_digits(Token token, std::string& text) {
  char digits[16];
  core::write_hex(token.high, digits);
  text.assign(digits, kShownDigits);
}

}  // namespace

ObservedCalls::ObservedCalls(Host& host, const ClientConfig& config)
    : host_(host),
      config_(config),
      logs_(config.log && !(config.observer && config.observer->logs_locks())) {}

ObservedCalls::~ObservedCalls() {
  records_.each([this](Entry& entry) {
    if (entry.value.state == State::releasing)
      report(entry.value, LockEventKind::released, entry.value.released,
             [](LockEvent& event) { event.released = Released::unknown; });
  });
}

template <class Fn>
void ObservedCalls::report(Record& record, LockEventKind kind, core::Instant now, Fn&& fill, LockEvent* one) {
  const std::chrono::system_clock::time_point at(host_.wall());
  const bool was_granted = record.state != State::waiting;
  for (LockEvent& event : record.locks) {
    if (one != nullptr && one != &event) continue;
    event.kind = kind;
    event.at = at;
    event.waited = core::elapsed(record.began, was_granted ? record.granted : now);
    event.held = was_granted ? core::elapsed(record.granted, now) : core::Micros{0};
    event.valid_for =
        was_granted ? std::max(core::remaining(record.valid_until, now), core::Micros{0}) : core::Micros{0};
    event.took = core::Micros{0};
    event.released.reset();
    event.error.reset();
    event.message.clear();
    event.locks_held = locks_held_;
    event.calls_waiting = waiting_;
    fill(event);
    write(event);
  }
}

void ObservedCalls::write(const LockEvent& event) const {
  // An exception of the observer must not pass through the client, which would then lose a lease.
  try {
    if (config_.observer) config_.observer->on_lock(event);
  } catch (...) {  // NOLINT(bugprone-empty-catch): nobody could handle it
  }
  if (!logs_ || event.kind == LockEventKind::requested) return;
  const LogLevel level = log_level(event);
  if (level >= config_.log_level) config_.log(level, to_string(event));
}

// ---- calls -----------------------------------------------------------------------------------------------

ObservedCalls::RecordId ObservedCalls::begin(std::span<const LockName> names, const AcquireOptions& options) {
  Entry& entry = records_.add();
  Record& record = entry.value;
  record.locks.resize(names.size());
  for (std::size_t i = 0; i < names.size(); ++i) {
    record.locks[i].name = names[i].str();
    record.locks[i].token.clear();
    record.locks[i].request_id = options.request_id;
    record.locks[i].note = options.note;
  }
  record.began = host_.now();
  ++waiting_;
  report(record, LockEventKind::requested, record.began, [](LockEvent&) {});
  return {entry.slot, entry.generation};
}

void ObservedCalls::refused(RecordId id, const Error& why) {
  Entry* entry = find(id);
  --waiting_;
  report(entry->value, LockEventKind::refused, host_.now(), [&](LockEvent& event) {
    event.error = why.code;
    event.message = why.message();
  });
  records_.remove(*entry);
}

AcquireCallback ObservedCalls::watch(RecordId id, AcquireCallback done) {
  find(id)->value.acquired = std::move(done);
  return [this, id](expected<Granted, Error> result) {
    Entry* entry = find(id);
    const AcquireCallback done = std::move(entry->value.acquired);
    if (result) {
      granted(*entry, result->call, result->tokens(), result->valid_until);
    } else {
      refused(id, result.error());
    }
    done(std::move(result));
  };
}

void ObservedCalls::granted(Entry& entry, CallId lease, std::span<const Token> tokens,
                            core::Instant valid_until) {
  Record& record = entry.value;
  for (std::size_t i = 0; i < tokens.size(); ++i) write_digits(tokens[i], record.locks[i].token);
  record.state = State::held;
  record.lease = lease;
  record.granted = host_.now();
  record.valid_until = valid_until;
  record_of(lease) = {entry.slot, entry.generation};
  --waiting_;
  locks_held_ += record.locks.size();
  report(record, LockEventKind::acquired, record.granted, [](LockEvent&) {});
}

// ---- leases ----------------------------------------------------------------------------------------------

ObservedCalls::RecordId& ObservedCalls::record_of(CallId lease) {
  const bool is_adopted = (lease.slot & Adoptions::kAdoption) != 0;
  auto& records = by_lease_[MultiCalls::is_multi(lease) ? 1 : is_adopted ? 2 : 0];
  const std::size_t slot = lease.slot & ~(MultiCalls::kMulti | Adoptions::kAdoption);
  if (slot >= records.size()) records.resize(slot + 1);
  return records[slot];
}

ObservedCalls::Entry* ObservedCalls::find_held(CallId lease) {
  if ((lease.slot & (Admission::kCall | Ticket::kBit)) != 0) return nullptr;
  Entry* entry = find(record_of(lease));
  const bool found = entry != nullptr && entry->value.lease == lease && entry->value.state == State::held;
  return found ? entry : nullptr;
}

void ObservedCalls::let_go(Record& record, State state) {
  locks_held_ -= record.locks.size();
  record.state = state;
}

LeaseEvents ObservedCalls::watch(RecordId id, LeaseEvents events) {
  LeaseEvents watched;
  watched.keys = std::move(events.keys);
  find(id)->value.events = std::move(events);
  watched.extended = [this, id](core::Instant until) {
    Entry* entry = find(id);
    if (entry == nullptr) return;
    entry->value.valid_until = until;
    if (entry->value.events.extended) entry->value.events.extended(until);
  };
  watched.lost = [this, id](Error why) { lost(id, std::move(why)); };
  watched.watchdog = [this, id](const WatchdogExtension& extension) { extended(id, extension); };
  return watched;
}

void ObservedCalls::lost(RecordId id, Error why) {
  Entry* entry = find(id);
  if (entry == nullptr) return;
  const auto tell_holder = std::move(entry->value.events.lost);
  // The holder may have released the lease in the same loop iteration. Then only the release is reported.
  if (entry->value.state == State::held) {
    let_go(entry->value, State::over);
    report(entry->value, LockEventKind::lost, host_.now(), [&](LockEvent& event) {
      event.error = why.code;
      event.message = why.message();
    });
    records_.remove(*entry);
  }
  if (tell_holder) tell_holder(std::move(why));
}

void ObservedCalls::extended(RecordId id, const WatchdogExtension& extension) {
  Entry* entry = find(id);
  // While a call waits for one of several locks, it already extends those that it has.
  if (entry == nullptr || entry->value.state != State::held) return;
  const core::Instant now = host_.now();
  const std::string_view name = extension.key.substr(config_.prefix.size());
  const LockEventKind kind = extension.failure ? LockEventKind::not_extended : LockEventKind::extended;
  for (LockEvent& lock : entry->value.locks) {
    if (lock.name != name) continue;
    const auto fill = [&](LockEvent& event) {
      // A common lease of several locks may end earlier, with another of them.
      event.valid_for = std::max(core::remaining(extension.valid_until, now), core::Micros{0});
      event.took = extension.took;
      event.error = extension.failure;
    };
    report(entry->value, kind, now, fill, &lock);
  }
}

ExtendCallback ObservedCalls::extending(CallId lease, ExtendCallback done) {
  if (find_held(lease) == nullptr) return done;
  return [this, lease, began = host_.now(),
          done = std::move(done)](const expected<core::Instant, Error>& result) {
    const bool lost = !result && result.error().code == ErrorCode::lost;  // reported as an event of its own
    if (Entry* entry = lost ? nullptr : find_held(lease)) {
      if (result) entry->value.valid_until = *result;
      const core::Instant now = host_.now();
      report(entry->value, result ? LockEventKind::extended : LockEventKind::not_extended, now,
             [&](LockEvent& event) {
               event.took = core::elapsed(began, now);
               if (!result) event.error = result.error().code;
             });
    }
    done(result);
  };
}

ReleaseCallback ObservedCalls::releasing(CallId lease, ReleaseCallback done) {
  Entry* entry = find_held(lease);
  if (entry == nullptr) return done;  // it was lost before, and that was reported
  entry->value.released = host_.now();
  let_go(entry->value, State::releasing);
  entry->value.release_done = std::move(done);
  return [this, id = RecordId{entry->slot, entry->generation}](Released result, const Reports& nodes) {
    Entry* entry = find(id);
    const ReleaseCallback done = std::move(entry->value.release_done);
    report(entry->value, LockEventKind::released, entry->value.released,
           [&](LockEvent& event) { event.released = result; });
    records_.remove(*entry);
    if (done) done(result, nodes);
  };
}

void ObservedCalls::detached(CallId lease) {
  Entry* entry = find_held(lease);
  if (entry == nullptr) return;
  let_go(entry->value, State::over);
  report(entry->value, LockEventKind::detached, host_.now(), [](LockEvent&) {});
  records_.remove(*entry);
}

void ObservedCalls::close() {
  records_.each([this](Entry& entry) {
    if (entry.value.state != State::held) return;
    let_go(entry.value, State::over);
    report(entry.value, LockEventKind::lost, host_.now(),
           [](LockEvent& event) { event.error = ErrorCode::closed; });
  });
}

}  // namespace redlock::client
