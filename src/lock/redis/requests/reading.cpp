#include "lock/redis/requests/reading.h"

#include <algorithm>

#include "lock/core/vote/fencing.h"
#include "lock/redis/scripts.h"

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
  result.no_script = is_script && value.text.starts_with("NOSCRIPT");
  return result;
}

Interpreted granted_with_counter(const Value& value) {
  auto result = plain(ReplyKind::granted);
  if (value.type == Value::Type::error) {
    result.text = clean_text(value.text);
    result.no_script = value.text.starts_with("NOSCRIPT");
  } else if (core::usable(value.integer)) {
    result.reply.fencing = value.integer;
  }
  return result;
}

bool may_be_counter(const Value& value) {
  return value.type == Value::Type::error || (value.type == Value::Type::integer && value.integer >= 0);
}

bool has_integers(const Value& value) {
  return value.type == Value::Type::array && !value.items.empty() &&
         std::all_of(value.items.begin(), value.items.end(),
                     [](const Value& item) { return item.type == Value::Type::integer; });
}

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

Interpreted read_script_result(const Value& value) {
  if (value.type == Value::Type::error) return refused(value, true);
  if (value.type != Value::Type::integer) return protocol_error(value);
  if (value.integer == kDone) return plain(ReplyKind::granted);
  if (value.integer == kMissing) return plain(ReplyKind::missing, Cause::missing);
  if (value.integer == kHeldNoExpiry) return held(core::kNoTimeLeft);
  return protocol_error(value);
}

}  // namespace redlock::redis
