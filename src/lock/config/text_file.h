// Reads UTF-8 files as editors save them, also on Windows: with a byte-order mark, or with CR LF.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "redlock/result.h"

namespace redlock::options {

inline constexpr std::string_view kWhitespace = " \t\r\n";

// Returns all bytes of a file or pipe, unless it has more than `max_bytes`. The error is only the reason.
expected<std::string, std::string> read_file(const std::string& path, std::size_t max_bytes);

// Returns `text` without spaces and line ends at its ends.
std::string_view trimmed(std::string_view text);

bool is_utf8(std::string_view bytes);

std::string_view without_bom(std::string_view bytes);

// Returns the text of a file without a byte-order mark, and with "\n" as its line ending.
std::string normalized(std::string_view bytes);

}  // namespace redlock::options
