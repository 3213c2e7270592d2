// RESP matches replies with commands only by their order, so one missing or surplus reply shifts all later
// ones. A *barrier* is a command whose reply no lock request can have. If that reply arrives in its place, so
// did the ones before it. The command is TIME, since the documented ACL rules allow neither PING nor ECHO.
#pragma once

#include <string>
#include <string_view>

#include "lock/redis/codec.h"
#include "lock/redis/guard_wire.h"

namespace redlock::net {

inline constexpr std::string_view kBarrier = "*1\r\n$4\r\nTIME\r\n";

// Whether the first reply to AUTH and a barrier is already the barrier's. A server that may leave AUTH
// unanswered runs it without a permission or a login, and even during a long script.
inline bool skips_auth(const redis::Value& reply) {
  if (reply.type != redis::Value::Type::error) return redis::read_time(reply).has_value();
  return reply.text.starts_with("NOPERM") || reply.text.starts_with("NOAUTH") ||
         reply.text.starts_with("BUSY") || reply.text.starts_with("ERR unknown command 'TIME'");
}

}  // namespace redlock::net
