// Sends raise.lua, which raises the fencing counter of a lock, and reads its reply.
#include "lock/core/vote/fencing.h"
#include "lock/redis/requests/reading.h"
#include "lock/redis/requests/request_codec.h"

namespace redlock::redis {

using core::ReplyKind;

const Script* script_of(const core::RaiseRequest& /*request*/) {
  return &raise_script();
}

void append(const core::RaiseRequest& request, const Target& to) {
  append_fencing_script(to, raise_script(), TokenDigits(request.token), Digits(request.fencing),
                        Digits(request.max_ttl));
}

Interpreted read(const core::RaiseRequest& /*request*/, const Value* values) {
  const Value& value = values[0];
  if (value.type != Value::Type::integer || !core::usable(value.integer)) return read_script_result(value);
  auto result = plain(ReplyKind::granted);
  result.reply.fencing = value.integer;
  return result;
}

}  // namespace redlock::redis
