// Sends the script that extends a lock, and reads its reply. If the client has a share of the lock, or knows
// only the token, that is extend_share.lua. Otherwise it is extend_fenced.lua for a lock with a fencing
// token, and extend.lua for one without.
#include "lock/core/guard/guard_facts.h"
#include "lock/redis/requests/reading.h"
#include "lock/redis/requests/request_codec.h"

namespace redlock::redis {

namespace {

// Reads the reply of extend_share.lua: {kDone, share}, {kMissing} or {kHeldNoExpiry, time left}.
Interpreted read_share(const Value& value) {
  if (value.type == Value::Type::error) return refused(value, true);
  if (!has_integers(value)) return protocol_error(value);
  const auto& items = value.items;
  if (items.size() == 1 && items[0].integer == kMissing)
    return plain(core::ReplyKind::missing, Cause::missing);
  if (items.size() != 2) return protocol_error(value);
  if (items[0].integer == kHeldNoExpiry) return held(core::Millis{items[1].integer});
  if (items[0].integer != kDone) return protocol_error(value);
  return granted_share(value, core::kNoFencing, items[1].integer, false);
}

}  // namespace

const Script* script_of(const core::ExtendRequest& request) {
  if (request.share != core::Share::whole) return &extend_share_script();
  return request.fencing != core::kNoFencing ? &extend_fenced_script() : &extend_script();
}

void append(const core::ExtendRequest& request, const Target& to) {
  const TokenDigits token(request.token);
  const Digits ttl(request.ttl);
  const Digits longest(request.trims_ttl ? core::max_key_lifetime(request.max_ttl) : core::Millis{0});
  if (request.share != core::Share::whole) {
    append_script(to, extend_share_script(), token, ttl, flag(request.heal), longest, Digits(request.share),
                  Digits(request.fencing), Digits(request.max_ttl));
  } else if (request.fencing != core::kNoFencing) {
    append_fencing_script(to, extend_fenced_script(), token, ttl, flag(request.heal), longest,
                          Digits(request.fencing), Digits(request.max_ttl));
  } else {
    append_script(to, extend_script(), token, ttl, flag(request.heal), longest);
  }
}

Interpreted read(const core::ExtendRequest& request, const Value* values) {
  const Value& value = values[0];
  if (request.share != core::Share::whole) return read_share(value);
  const bool is_number = value.type == Value::Type::integer;
  if (is_number && value.integer < kHeldNoExpiry)
    return held(core::Millis{-(value.integer - kHeldNoExpiry + 1)});
  // With `heal`, the script sets a missing key again, so it cannot reply that the key is missing.
  if (is_number && value.integer == kMissing && request.heal) return protocol_error(value);
  return read_script_result(value);
}

}  // namespace redlock::redis
