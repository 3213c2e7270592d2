#include "cli/system/name_text.h"

#include <cstddef>
#include <cstdint>

#include "lock/config/text/visible_text.h"
#include "lock/core/base/fields.h"
#include "lock/core/base/hex.h"

namespace redlock::cli {
namespace {

struct Escape {
  std::size_t size;  // of its text
  std::string bytes;
};

// `code` is at least 0x80.
std::string in_utf8(std::uint32_t code) {
  const std::size_t size = code < 0x800 ? 2 : code < 0x10000 ? 3 : 4;
  std::string bytes(size, '\0');
  for (std::size_t i = size - 1; i > 0; --i, code >>= 6U)
    bytes[i] = static_cast<char>(0x80U | (code & 0x3fU));
  bytes[0] = static_cast<char>((0xf00U >> size) | code);
  return bytes;
}

// Reads \xNN, \XNN, <U+NNNN> or <U+NNNNN> at the start of `text`.
std::optional<Escape> escape_at(std::string_view text) {
  if (text.size() >= 4 && (text.starts_with("\\x") || text.starts_with("\\X")))
    if (const auto byte = core::parse_number<std::uint32_t, 16>(text.substr(2, 2)))
      return Escape{4, std::string(1, static_cast<char>(*byte))};
  if (!text.starts_with("<U+")) return std::nullopt;
  const std::size_t end = text.substr(0, 9).find('>');
  const auto code =
      end == 7 || end == 8 ? core::parse_number<std::uint32_t, 16>(text.substr(3, end - 3)) : std::nullopt;
  if (!code || *code < 0x80) return std::nullopt;
  return Escape{end + 1, in_utf8(*code)};
}

std::string with_escapes(std::string_view name, bool marks_ends) {
  std::string text;
  std::size_t done = 0;
  for (std::size_t i = 0; i < name.size(); ++i) {
    const bool is_outer_space = marks_ends && name[i] == ' ' && (i == 0 || i + 1 == name.size());
    if (!is_outer_space && !escape_at(name.substr(i))) continue;
    text += options::visible(name.substr(done, i - done)) + "\\x" + core::hex(name.substr(i, 1));
    done = i + 1;
  }
  return text + options::visible(name.substr(done));
}

bool is_plain_in_table(std::string_view name) {
  return !name.starts_with(' ') && !name.ends_with(' ') && options::visible(name) == name;
}

}  // namespace

std::string shown_name(std::string_view name) {
  return options::visible(name) == name ? std::string(name) : with_escapes(name, false);
}

std::string name_in_table(std::string_view name) {
  return is_plain_in_table(name) ? std::string(name) : with_escapes(name, true);
}

std::optional<std::string> unescaped_name(std::string_view text) {
  std::string name;
  for (std::string_view rest = text; !rest.empty();) {
    const Escape next = escape_at(rest).value_or(Escape{1, std::string(1, rest.front())});
    name += next.bytes;
    rest.remove_prefix(next.size);
  }
  if (name == text || is_plain_in_table(name)) return std::nullopt;
  return name;
}

std::string other_spelling(std::string_view name) {
  return "\\X" + core::hex(name.substr(0, 1)) + with_escapes(name.substr(1), true);
}

}  // namespace redlock::cli
