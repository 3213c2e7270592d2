// Finds and shows the characters of a text that a reader cannot see.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace redlock::options {

struct Character {
  std::size_t length = 0;  // in bytes; 0: no valid character
  std::uint32_t code = 0;
};

// Decodes one character of UTF-8. `text` must not be empty.
Character first_character(std::string_view text);

// Returns the position of the first byte that is not UTF-8, or is a control character or a line break;
// nothing if all of `text` is printable.
std::optional<std::size_t> first_unprintable(std::string_view text);

// Makes `text` safe to show in a message. An invisible character, or a space other than the ordinary one,
// becomes its number, such as <U+00A0>. A byte that is not printable UTF-8 becomes \xNN.
std::string visible(std::string_view text);

// Quotes `word` for a shell, if that is needed. One with characters that nobody can type becomes '...'.
std::string shell_quoted(std::string_view word);

}  // namespace redlock::options
