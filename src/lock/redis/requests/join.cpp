// Sends join.lua, which takes a share of a lock, and reads its reply.
#include "lock/core/vote/fencing.h"
#include "lock/redis/requests/reading.h"
#include "lock/redis/requests/request_codec.h"

namespace redlock::redis {

const Script* script_of(const core::JoinRequest& /*request*/) {
  return &join_script();
}

void append(const core::JoinRequest& request, const Target& to) {
  append_script(to, join_script(), TokenDigits(request.token), Digits(request.ttl), Digits(request.sharing),
                Digits(request.proposal), Digits(request.max_ttl));
}

// Reads the reply: {kDone, counter, share} if the client got a share, otherwise {kHeldNoExpiry, time left}.
Interpreted read(const core::JoinRequest& request, const Value* values) {
  const Value& value = values[0];
  if (value.type == Value::Type::error) return refused(value, true);
  if (!has_integers(value)) return protocol_error(value);
  const auto& items = value.items;
  if (items.size() == 2 && items[0].integer == kHeldNoExpiry) return held(core::Millis{items[1].integer});
  if (items.size() != 3 || items[0].integer != kDone) return protocol_error(value);
  const bool fenced = request.proposal != core::kNoFencing;
  return granted_share(value, items[1].integer, items[2].integer, fenced);
}

}  // namespace redlock::redis
