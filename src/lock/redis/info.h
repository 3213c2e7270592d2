// Reads the reply to INFO, which is lines of name:value.
#pragma once

#include <array>
#include <string_view>

#include "lock/core/base/fields.h"

namespace redlock::redis {

using core::parse_number;
using core::take_field;

// Returns the value of the line `name`, or nothing if there is no such line.
inline std::string_view info_field(std::string_view info, std::string_view name) {
  std::size_t at = 0;
  while ((at = info.find(name, at)) != std::string_view::npos) {
    const bool line_begins = at == 0 || info[at - 1] == '\n';
    at += name.size();
    if (!line_begins || at >= info.size() || info[at] != ':') continue;
    const auto end = info.find_first_of("\r\n", at);
    return info.substr(at + 1, end == std::string_view::npos ? end : end - at - 1);
  }
  return {};
}

// Returns "standalone", "cluster" or "sentinel". Valkey 8 and Redict use other names for this line than
// Redis.
inline std::string_view server_mode(std::string_view info) {
  for (const std::string_view name : {"redis_mode", "server_mode", "redict_mode"})
    if (const auto mode = info_field(info, name); !mode.empty()) return mode;
  return {};
}

// Reads a version such as "7.0.15". A part that is not a number counts as `otherwise`.
inline std::array<int, 3> version_numbers(std::string_view text, int otherwise = 0) {
  std::array<int, 3> numbers{};
  for (int& number : numbers) number = parse_number<int>(take_field(text, '.')).value_or(otherwise);
  return numbers;
}

}  // namespace redlock::redis
