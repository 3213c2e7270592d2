// Sends look.lua, which reads who waits for a lock, and reads its reply.
#include <algorithm>
#include <limits>

#include "lock/core/vote/fencing.h"
#include "lock/redis/requests/reading.h"
#include "lock/redis/requests/request_codec.h"

namespace redlock::redis {

const Script* script_of(const core::LookRequest& /*request*/) {
  return &look_script();
}

void append(const core::LookRequest& /*request*/, const Target& to) {
  append_script(to, look_script());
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
  auto result = plain(core::ReplyKind::granted);
  result.reply.arrival = items[0].integer;
  constexpr auto kMax = std::numeric_limits<std::uint16_t>::max();
  result.reply.rank = static_cast<std::uint16_t>(std::min<std::int64_t>(items[1].integer, kMax));
  return result;
}

}  // namespace redlock::redis
