// Formats values as short text, so that tests can list them: +OK :1 $bulk -ERR nil [:1 $a].
#pragma once

#include <string>

#include "lock/redis/codec.h"
#include "redlock/name.h"

namespace redlock::redis {

inline std::string to_text(const Value& value) {
  switch (value.type) {
    case Value::Type::nil:
      return "nil";
    case Value::Type::status:
      return "+" + printable(value.text);
    case Value::Type::error:
      return "-" + printable(value.text);
    case Value::Type::integer:
      return ":" + std::to_string(value.integer);
    case Value::Type::bulk:
      return "$" + printable(value.text);
    case Value::Type::array:
    case Value::Type::push:
      break;
  }
  std::string items;
  for (const auto& item : value.items) (items += items.empty() ? "" : " ") += to_text(item);
  return (value.type == Value::Type::push ? ">[" : "[") + items + "]";
}

}  // namespace redlock::redis
