#include "cli/system/terminal_text.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>

#include "cli/system/advice.h"
#include "lock/config/text/visible_text.h"

namespace redlock::cli {

namespace {

// Returns how many bytes at the start of `text` need no escape, or are the CLI's own formatting.
std::size_t harmless_bytes(std::string_view text, TextKind kind) {
  const char first = text.front();
  if ((first >= ' ' && first <= '~') || first == '\n') return 1;
  if (kind == TextKind::message) return first == kCommandBegin || first == kCommandEnd ? 1 : 0;
  if (first == '\t') return 1;
  if (!text.starts_with("\033[")) return 0;
  const std::size_t end = text.find_first_not_of("0123456789", 2);
  return end != std::string_view::npos && text[end] == 'm' ? end + 1 : 0;
}

// Beyond U+FFFF, JSON needs a surrogate pair (RFC 8259, section 7).
std::string json_escape(std::uint32_t code) {
  if (code <= 0xffff) return fmt::format("\\u{:04x}", code);
  code -= 0x10000;
  return fmt::format("\\u{:04x}\\u{:04x}", 0xd800 + (code >> 10U), 0xdc00 + (code & 0x3ffU));
}

}  // namespace

std::string for_terminal(std::string_view text, TextKind kind) {
  std::string shown;
  shown.reserve(text.size());
  for (std::size_t size = 0; !text.empty(); text.remove_prefix(size)) {
    size = harmless_bytes(text, kind);
    if (size > 0) {
      shown += text.substr(0, size);
      continue;
    }
    if (text.front() == kCommandBegin || text.front() == kCommandEnd) {
      size = 1;
      continue;
    }
    const options::Character character = options::first_character(text);
    size = std::max<std::size_t>(character.length, 1);
    const std::string escaped = options::visible(text.substr(0, size));
    shown +=
        kind == TextKind::json && escaped != text.substr(0, size) ? json_escape(character.code) : escaped;
  }
  return shown;
}

}  // namespace redlock::cli
