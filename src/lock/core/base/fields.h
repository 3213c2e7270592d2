// Reads texts that consist of fields and numbers.
#pragma once

#include <algorithm>
#include <charconv>
#include <optional>
#include <string_view>
#include <system_error>

namespace redlock::core {

// Returns the text before the first `separator`, and removes both from `text`.
inline std::string_view take_field(std::string_view& text, char separator = ' ') {
  const auto field = text.substr(0, text.find(separator));
  text.remove_prefix(std::min(field.size() + 1, text.size()));
  return field;
}

// Returns nothing unless all of `text` is one number.
template <class Number, int kBase = 10>
std::optional<Number> parse_number(std::string_view text) {
  Number value{};
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), value, kBase);
  if (error != std::errc{} || end != text.data() + text.size()) return std::nullopt;
  return value;
}

}  // namespace redlock::core
