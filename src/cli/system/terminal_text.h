// Keeps users' text, such as lock names, from controlling or disguising what a terminal shows.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace redlock::cli {

enum class TextKind : std::uint8_t {
  message,  // keeps newlines, and the marks of advised commands, which folding needs
  layout,   // keeps newlines, tabs and colors
  json,     // escapes as JSON does, so that the values stay the same
};

// Escapes control characters and invisible ones, as visible() does. All results, errors, questions and log
// lines pass through here, even on their way to a pipe, which may end at a terminal. Escaping twice is
// harmless.
std::string for_terminal(std::string_view text, TextKind kind);

}  // namespace redlock::cli
