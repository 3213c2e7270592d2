// Reads texts that consist of words with blanks between them, as clients store them in databases.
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
  if (digits.empty() || read.ec != std::errc{} || read.ptr != digits.data() + digits.size())
    return std::nullopt;
  return value;
}

// Returns nothing if the text has more than `count` words. If it has fewer, the last ones are empty.
template <std::size_t count>
std::optional<std::array<std::string_view, count>> split_words(std::string_view text) {
  std::array<std::string_view, count> words;
  for (auto& word : words) {
    const auto end = std::min(text.find(' '), text.size());
    word = text.substr(0, end);
    text.remove_prefix(std::min(end + 1, text.size()));
  }
  return text.empty() ? std::optional(words) : std::nullopt;
}

}  // namespace redlock::sql
