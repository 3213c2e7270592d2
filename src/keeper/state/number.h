// Reads the numbers in clients' commands.
#pragma once

#include <charconv>
#include <optional>
#include <string_view>
#include <system_error>

namespace redlock::keeper {

// Returns nothing if `text` is anything but a number that fits into the type.
template <class Number>
std::optional<Number> read_number(std::string_view text) {
  Number value = 0;
  const char* const end = text.data() + text.size();
  const auto [stopped, error] = std::from_chars(text.data(), end, value);
  if (error != std::errc{} || stopped != end) return std::nullopt;
  return value;
}

}  // namespace redlock::keeper
