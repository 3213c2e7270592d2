// Decodes text files as editors save them, also on Windows: with a byte-order mark, in UTF-16, or with CR LF.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "redlock/result.h"

namespace redlock::options {

inline constexpr std::string_view kWhitespace = " \t\r\n";

// Returns `text` without spaces and line ends at its ends.
std::string_view trimmed(std::string_view text);

bool is_utf8(std::string_view bytes);

// Returns the bytes of a file without their byte-order mark, and converts them from UTF-16 if the mark says
// so. Returns nothing if that fails.
std::optional<std::string> without_mark(std::string_view bytes);

// Returns the text of a file as UTF-8, with "\n" at the end of each line. The error says how to save the
// file.
expected<std::string, std::string> decoded(std::string_view bytes);

}  // namespace redlock::options
