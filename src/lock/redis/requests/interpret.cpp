// Reads the replies to each kind of request. Each script's first lines describe its replies.
#include <algorithm>
#include <limits>
#include <variant>

#include "lock/core/base/assert.h"
#include "lock/core/vote/fencing.h"
#include "lock/redis/requests/guest_codec.h"
#include "lock/redis/requests/reading.h"
#include "lock/redis/scripts.h"

namespace redlock::redis {
namespace {

using core::Millis;
using core::ReplyKind;

// True if the value is an array that has only integers, and at least one.
bool has_integers(const Value& value) {
  return value.type == Value::Type::array && !value.items.empty() &&
         std::all_of(value.items.begin(), value.items.end(),
                     [](const Value& item) { return item.type == Value::Type::integer; });
}

// Makes the reply for a granted lock with a fencing counter. `value` is the reply of count.lua, or the error
// why there is no counter. The key has our token in both cases. But without a counter, the vote does not
// count for a client that needs a fencing token.
Interpreted granted_with_counter(const Value& value) {
  auto result = plain(ReplyKind::granted);
  if (value.type == Value::Type::error) {
    result.text = clean_text(value.text);
    result.no_script = is_no_script(value);
  } else if (value.type == Value::Type::array) {
    result.reply.fencing = value.items[0].integer;
    result.reply.skipped = static_cast<std::uint16_t>(value.items[1].integer);
  } else if (core::usable(value.integer)) {
    result.reply.fencing = value.integer;
  }
  return result;
}

bool may_be_counter(const Value& value) {
  if (has_integers(value))
    return value.items.size() == 2 && may_have_skipped(value.items[0].integer, value.items[1].integer);
  return value.type == Value::Type::error || (value.type == Value::Type::integer && value.integer >= 0);
}

// Reads the reply of a script that has granted a share of a lock. `counter` is the fencing counter, which is
// there only if the client asked for a fencing token (`fenced`). `share` is a core::Share. If one of them is
// impossible, returns a protocol error that shows `value`, the whole reply.
Interpreted granted_share(const Value& value, std::int64_t counter, std::int64_t share, bool fenced) {
  const bool is_counter = counter == core::kNoFencing || (fenced && core::usable(counter));
  const bool is_share = share >= 0 && share <= static_cast<std::int64_t>(core::Share::reader) &&
                        share != static_cast<std::int64_t>(core::Share::any);
  if (!is_counter || !is_share) return protocol_error(value);
  auto result = plain(ReplyKind::granted);
  result.reply.fencing = counter;
  result.reply.share = static_cast<core::Share>(share);
  return result;
}

// Reads kDone, kMissing or kHeldNoExpiry, which most scripts return.
Interpreted read_script_result(const Value& value) {
  if (value.type == Value::Type::error) return refused(value, true);
  if (value.type != Value::Type::integer) return protocol_error(value);
  if (value.integer == kDone) return plain(ReplyKind::granted);
  if (value.integer == kMissing) return plain(ReplyKind::missing, Cause::missing);
  if (value.integer == kHeldNoExpiry) return held(core::kNoTimeLeft);
  return protocol_error(value);
}

std::uint16_t as_rank(std::int64_t count) {
  return static_cast<std::uint16_t>(std::min<std::int64_t>(count, std::numeric_limits<std::uint16_t>::max()));
}

Interpreted read(const core::AcquireRequest& request, const Value* values) {
  const bool fenced = request.proposal != core::kNoFencing;
  if (fenced && !may_be_counter(values[1])) return protocol_error(values[1]);
  Millis time_left = core::kNoTimeLeft;
  if (request.want_time_left) {
    // An error in reply to PTTL, such as a missing permission, only means that the time left is unknown.
    const Value& last = values[fenced ? 2 : 1];
    const bool is_ttl = last.type == Value::Type::integer && last.integer >= -2;
    if (!is_ttl && last.type != Value::Type::error) return protocol_error(last);
    if (is_ttl) time_left = Millis{last.integer};
  }
  const Value& first = values[0];
  if (first.type == Value::Type::error) return refused(first, false);
  if (first.type == Value::Type::nil) return held(time_left);
  if (first.type == Value::Type::status && first.text == "OK")
    return fenced ? granted_with_counter(values[1]) : plain(ReplyKind::granted);
  return protocol_error(first);
}

Interpreted read(const core::CountRequest& /*request*/, const Value* values) {
  return may_be_counter(values[0]) ? granted_with_counter(values[0]) : protocol_error(values[0]);
}

// Reads the reply of extend_share.lua: {kDone, share}, {kMissing} or {kHeldNoExpiry, time left}.
Interpreted read_share(const Value& value) {
  if (value.type == Value::Type::error) return refused(value, true);
  if (!has_integers(value)) return protocol_error(value);
  const auto& items = value.items;
  if (items.size() == 1 && items[0].integer == kMissing) return plain(ReplyKind::missing, Cause::missing);
  if (items.size() != 2) return protocol_error(value);
  if (items[0].integer == kHeldNoExpiry) return held(Millis{items[1].integer});
  if (items[0].integer != kDone) return protocol_error(value);
  return granted_share(value, core::kNoFencing, items[1].integer, false);
}

Interpreted read(const core::ExtendRequest& request, const Value* values) {
  constexpr std::int64_t kRestored = 2;
  const auto status_of = [](auto& reply) -> auto& {
    return reply.type == Value::Type::array && !reply.items.empty() ? reply.items.front() : reply;
  };
  const Value& value = values[0];
  if (const Value& status = status_of(value);
      request.heal && status.type == Value::Type::integer && status.integer == kRestored) {
    Value done = value;
    status_of(done).integer = kDone;
    Interpreted result = read(request, &done);
    result.reply.restored = true;
    return result;
  }
  if (request.share != core::Share::whole) return read_share(value);
  const bool is_number = value.type == Value::Type::integer;
  if (is_number && value.integer < kHeldNoExpiry) return held(Millis{-(value.integer - kHeldNoExpiry + 1)});
  // With `heal`, the script sets a missing key again, so it cannot reply that the key is missing.
  if (is_number && value.integer == kMissing && request.heal) return protocol_error(value);
  return read_script_result(value);
}

Interpreted read(const core::RaiseRequest& /*request*/, const Value* values) {
  const Value& value = values[0];
  if (value.type != Value::Type::integer || !core::usable(value.integer)) return read_script_result(value);
  auto result = plain(ReplyKind::granted);
  result.reply.fencing = value.integer;
  return result;
}

// Reads the reply {kDone, counter, share}, or {kDone, counter, 0, skipped}: the lock is granted.
Interpreted read_grant(const core::EnterRequest& request, const Value& value) {
  const auto& items = value.items;
  const bool fenced = request.proposal != core::kNoFencing;
  if (items.size() == 3) return granted_share(value, items[1].integer, items[2].integer, fenced);
  const bool fits = items.size() == 4 && fenced && items[2].integer == 0 &&
                    may_have_skipped(items[1].integer, items[3].integer);
  if (!fits) return protocol_error(value);
  auto result = plain(ReplyKind::granted);
  result.reply.fencing = items[1].integer;
  result.reply.skipped = static_cast<std::uint16_t>(items[3].integer);
  return result;
}

// Reads the reply {kMissing or kHeldNoExpiry, PTTL, arrival, rank, after, TIME, holder}: the client is in the
// wait queue. enter.lua explains the fields.
Interpreted read_entry(const Value& value) {
  const auto& items = value.items;
  constexpr std::size_t kFields = 7;
  const bool is_held = items[0].integer == kHeldNoExpiry;
  const bool fits = items.size() == kFields && (is_held || items[0].integer == kMissing) &&
                    items[1].integer >= -2 && items[2].integer >= 0 &&
                    items[2].integer <= core::kMaxFencing && items[3].integer >= 0 &&
                    (items[4].integer == 0 || items[4].integer == 1) && items[5].integer >= 0 &&
                    items[5].integer <= core::kMaxFencing && items[6].integer >= 0;
  if (!fits) return protocol_error(value);
  auto result = is_held ? held(Millis{items[1].integer}) : plain(ReplyKind::missing, Cause::missing);
  result.reply.arrival = items[2].integer;
  result.reply.rank = as_rank(items[3].integer);
  result.reply.after = items[4].integer == 1;
  result.reply.holder = static_cast<std::uint64_t>(items[6].integer) & core::kHolderBits;
  result.reply.node_time = core::Micros{items[5].integer};
  return result;
}

Interpreted read(const core::EnterRequest& request, const Value* values) {
  const Value& value = values[0];
  if (value.type == Value::Type::error) return refused(value, true);
  if (!has_integers(value)) return protocol_error(value);
  return value.items[0].integer == kDone ? read_grant(request, value) : read_entry(value);
}

Interpreted read(const core::RemoveRequest& /*request*/, const Value* values) {
  return read_script_result(values[0]);
}

Interpreted read(const core::KeepRequest& /*request*/, const Value* values) {
  return read_script_result(values[0]);
}

// Reads the reply: {kDone, counter, share} if the client got a share, otherwise {kHeldNoExpiry, time left}.
Interpreted read(const core::JoinRequest& request, const Value* values) {
  const Value& value = values[0];
  if (value.type == Value::Type::error) return refused(value, true);
  if (!has_integers(value)) return protocol_error(value);
  const auto& items = value.items;
  if (items.size() == 2 && items[0].integer == kHeldNoExpiry) return held(Millis{items[1].integer});
  if (items.size() != 3 || items[0].integer != kDone) return protocol_error(value);
  const bool fenced = request.proposal != core::kNoFencing;
  return granted_share(value, items[1].integer, items[2].integer, fenced);
}

// Reads the reply {arrival, entries}: when the first waiting client arrived, and how many clients wait.
Interpreted read(const core::LookRequest& /*request*/, const Value* values) {
  const Value& value = values[0];
  if (value.type == Value::Type::error) return refused(value, true);
  const auto& items = value.items;
  const bool fits = value.type == Value::Type::array && items.size() == 2 &&
                    items[0].type == Value::Type::integer && items[1].type == Value::Type::integer &&
                    items[0].integer >= 0 && items[0].integer <= core::kMaxFencing && items[1].integer >= 0;
  if (!fits) return protocol_error(value);
  auto result = plain(ReplyKind::granted);
  result.reply.arrival = items[0].integer;
  result.reply.rank = as_rank(items[1].integer);
  return result;
}

Interpreted read(const core::GuestRequest& /*request*/, const Value* values) {
  return guest_codec().read(values[0]);
}

}  // namespace

Interpreted interpret(const core::Request& request, const Value* values) {
  REDLOCK_ASSERT(values != nullptr);
  return std::visit([values](const auto& one) { return read(one, values); }, request);
}

}  // namespace redlock::redis
