// Fits messages to a terminal, which would otherwise break their lines in the middle of a word or an address.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace redlock::cli {

// Breaks each line of `text` that is wider than `width`, and indents the rest of it. It only replaces spaces,
// and prefers those after a semicolon or a colon, so that a node's answer stays in one piece. A width of 0,
// as of a pipe or a file, leaves the text as it is.
std::string folded(std::string_view text, std::size_t width);

// Whether text[at] is part of a command to copy, which a line break would ruin. Such a command stands between
// backquotes, in 'redlock ...', or after "run: " at the end of the line.
bool is_in_command(std::string_view text, std::size_t at);

}  // namespace redlock::cli
