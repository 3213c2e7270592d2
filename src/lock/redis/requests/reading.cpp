#include "lock/redis/requests/reading.h"

#include <algorithm>

#include "lock/core/vote/fencing.h"

namespace redlock::redis {
namespace {

using core::Millis;
using core::Reply;
using core::ReplyKind;

// The limit for a time from a server, which may claim any number. With it, later arithmetic cannot overflow.
constexpr Millis kMaxTimeLeft = std::chrono::hours(10000);

std::string_view type_name(Value::Type type) {
  switch (type) {
    case Value::Type::nil:
      return "nil";
    case Value::Type::status:
      return "a status";
    case Value::Type::error:
      return "an error";
    case Value::Type::integer:
      return "an integer";
    case Value::Type::bulk:
      return "a string";
    case Value::Type::array:
      return "an array";
    case Value::Type::push:
      return "a push message";
  }
  return "an unknown type";
}

}  // namespace

Interpreted plain(ReplyKind kind, Cause cause) {
  return {Reply{kind, cause, core::kNoTimeLeft}, {}, false, false};
}

Interpreted held(Millis time_left) {
  auto result = plain(ReplyKind::held, Cause::held);
  if (time_left >= Millis{0}) result.reply.time_left = std::min(time_left, kMaxTimeLeft);
  return result;
}

Interpreted protocol_error(const Value& value) {
  auto result = plain(ReplyKind::unknown, Cause::protocol);
  result.protocol_error = true;
  result.text = "unexpected reply: ";
  result.text += type_name(value.type);
  if (value.type == Value::Type::integer) result.text += " " + std::to_string(value.integer);
  if (!value.text.empty())
    result.text += " \"" + clean_text(std::string_view(value.text).substr(0, 60)) + "\"";
  return result;
}

Interpreted refused(const Value& value, bool is_script) {
  auto result = plain(ReplyKind::failed, cause_of_error(value.text));
  result.text = clean_text(value.text);
  result.no_script = is_script && is_no_script(value);
  return result;
}

bool may_have_skipped(core::Fencing counter, std::int64_t skipped) {
  return core::usable(counter) && skipped > 0 && skipped <= core::kMaxSkipped && skipped < counter;
}

}  // namespace redlock::redis
