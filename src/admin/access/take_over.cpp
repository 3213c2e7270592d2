// A reply that take_over.lua cannot have sent is a protocol error.
#include "admin/access/take_over.h"

#include <algorithm>

// The generated definition of the script.
#include "admin/access/scripts.inc"

namespace redlock::redis {

void append_take_over(std::string& out, const Tag& tag, std::string_view key, const TakeOver& request) {
  const std::string token = request.token.to_string();
  const std::string ttl = std::to_string(request.ttl.count());
  const std::string tagged = tag.key(key);
  std::vector<std::string_view> arguments = {"EVAL", kTakeOverScript.for_node(tag).text(), "1", tagged, token,
                                             ttl};
  arguments.insert(arguments.end(), request.owners.begin(), request.owners.end());
  append_command(out, arguments);
}

TakenOver read_take_over(const Value& value) {
  using Type = Value::Type;
  TakenOver result;
  if (value.type == Type::error) {
    result.cause = cause_of_error(value.text);
    result.text = clean_text(value.text);
    return result;
  }
  const auto& items = value.items;
  const bool right = value.type == Type::array && items.size() == 4 && items[0].type == Type::integer &&
                     items[0].integer >= 0 && items[0].integer <= 2 && items[1].type == Type::bulk &&
                     items[2].type == Type::bulk && items[3].type == Type::integer && items[3].integer >= -2;
  if (!right) {
    result.cause = Cause::protocol;
    result.text = "unexpected reply";
    return result;
  }
  result.done = items[0].integer != 0;
  result.of_agent = items[0].integer == 2;
  result.type = items[1].text;
  result.owner = items[2].text;
  // Limit the TTL, since the server may claim any number. The caller waits for this time, and may use it for
  // the TTL of its own keys.
  result.ttl = std::min(core::Millis{items[3].integer}, core::Millis{std::chrono::hours(10000)});
  return result;
}

}  // namespace redlock::redis
