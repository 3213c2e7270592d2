// Sends enter.lua, which enters the wait queue of a lock, and reads its reply.
#include <algorithm>
#include <limits>

#include "lock/core/vote/fencing.h"
#include "lock/redis/requests/reading.h"
#include "lock/redis/requests/request_codec.h"

namespace redlock::redis {
namespace {

using core::Millis;
using core::ReplyKind;

// Returns ARGV[10] of enter.lua: which hand-over message the client wants.
std::string_view message_of(const core::EnterRequest& request) {
  return request.polls ? "2" : request.with_check ? "1" : "0";
}

// Reads the reply {kDone, counter, share}: the lock is granted.
Interpreted read_grant(const core::EnterRequest& request, const Value& value) {
  if (value.items.size() != 3) return protocol_error(value);
  return granted_share(value, value.items[1].integer, value.items[2].integer,
                       request.proposal != core::kNoFencing);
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
  constexpr auto kMaxRank = std::numeric_limits<std::uint16_t>::max();
  result.reply.rank = static_cast<std::uint16_t>(std::min<std::int64_t>(items[3].integer, kMaxRank));
  result.reply.after = items[4].integer == 1;
  result.reply.holder = static_cast<std::uint64_t>(items[6].integer) & core::kHolderBits;
  result.reply.node_time = core::Micros{items[5].integer};
  return result;
}

}  // namespace

const Script* script_of(const core::EnterRequest& /*request*/) {
  return &enter_script();
}

void append(const core::EnterRequest& request, const Target& to) {
  append_script(to, enter_script(), TokenDigits(request.token), Digits(request.ttl),
                WaiterDigits(request.waiter), Digits(heartbeat_number(request.heartbeat, request.sharing)),
                Digits(request.stay), Digits(request.arrival), flag(request.proposal != core::kNoFencing),
                Digits(request.proposal), Digits(request.max_ttl), message_of(request),
                flag(request.take_free));
}

Interpreted read(const core::EnterRequest& request, const Value* values) {
  const Value& value = values[0];
  if (value.type == Value::Type::error) return refused(value, true);
  if (!has_integers(value)) return protocol_error(value);
  return value.items[0].integer == kDone ? read_grant(request, value) : read_entry(value);
}

}  // namespace redlock::redis
