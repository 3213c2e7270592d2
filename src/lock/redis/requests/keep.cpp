// Sends keep.lua, which keeps a released lock for the rest of its min_hold, and reads its reply.
#include "lock/redis/requests/reading.h"
#include "lock/redis/requests/request_codec.h"

namespace redlock::redis {

const Script* script_of(const core::KeepRequest& /*request*/) {
  return &keep_script();
}

void append(const core::KeepRequest& request, const Target& to) {
  append_script(to, keep_script(), TokenDigits(request.token), Digits(request.ttl));
}

Interpreted read(const core::KeepRequest& /*request*/, const Value* values) {
  return read_script_result(values[0]);
}

}  // namespace redlock::redis
