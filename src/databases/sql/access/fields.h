// Reads texts that consist of space-separated fields, as clients store them in databases.
#pragma once

#include <algorithm>
#include <array>
#include <charconv>
#include <cstddef>
#include <optional>
#include <string_view>
#include <system_error>

namespace redlock::sql {

// Returns nothing if the text is not a decimal number of this type.
template <class Number>
std::optional<Number> read_number(std::string_view digits) {
  Number value{};
  const auto read = std::from_chars(digits.data(), digits.data() + digits.size(), value);
  if (read.ec != std::errc{} || read.ptr != digits.data() + digits.size()) return std::nullopt;
  return value;
}

// Returns nothing if the text has more than `count` fields. If it has fewer, the last ones are empty.
template <std::size_t count>
std::optional<std::array<std::string_view, count>> split_fields(std::string_view text) {
  std::array<std::string_view, count> fields;
  for (auto& field : fields) {
    const auto end = std::min(text.find(' '), text.size());
    field = text.substr(0, end);
    text.remove_prefix(std::min(end + 1, text.size()));
  }
  return text.empty() ? std::optional(fields) : std::nullopt;
}

}  // namespace redlock::sql
