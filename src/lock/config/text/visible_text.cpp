#include "lock/config/text/visible_text.h"

#include <algorithm>
#include <array>
#include <cstdint>
#include <cstdio>
#include <utility>

#include "redlock/name.h"

namespace redlock::options {
namespace {

// Returns the character at the start of `text`, unless it is a control character, or separates lines or
// paragraphs.
Character printable_character(std::string_view text) {
  const Character first = first_character(text);
  const bool control = first.code < 0x20 || (first.code >= 0x7f && first.code < 0xa0);
  return control || first.code == 0x2028 || first.code == 0x2029 ? Character{} : first;
}

// Characters of Unicode that a reader cannot see or takes for a space: spaces, joiners, direction marks and
// fillers.
constexpr std::array<std::pair<std::uint32_t, std::uint32_t>, 19> kInvisible{{
    {0x00a0, 0x00a0}, {0x00ad, 0x00ad}, {0x034f, 0x034f}, {0x061c, 0x061c},   {0x115f, 0x1160},
    {0x1680, 0x1680}, {0x17b4, 0x17b5}, {0x180b, 0x180f}, {0x2000, 0x200f},   {0x2028, 0x202f},
    {0x205f, 0x206f}, {0x2800, 0x2800}, {0x3000, 0x3000}, {0x3164, 0x3164},   {0xfe00, 0xfe0f},
    {0xfeff, 0xfeff}, {0xffa0, 0xffa0}, {0xfff9, 0xfffb}, {0xe0000, 0xe0fff},
}};

bool is_invisible(std::uint32_t code) {
  return std::any_of(kInvisible.begin(), kInvisible.end(),
                     [code](const auto& range) { return code >= range.first && code <= range.second; });
}

std::string code_point_text(std::uint32_t code) {
  std::array<char, 16> text{};
  std::snprintf(text.data(), text.size(), "<U+%04X>", code);
  return text.data();
}

// Lets the shell make the characters that would be escaped on their way to the terminal.
std::string printf_word(std::string_view word) {
  std::string format;
  for (const char each : word) {
    const auto byte = static_cast<unsigned char>(each);
    std::array<char, 8> octal{};
    std::snprintf(octal.data(), octal.size(), "\\%03o", static_cast<unsigned>(byte));
    const bool is_plain = byte < 0x7f && std::string_view("'\\%-`").find(each) == std::string_view::npos;
    format += is_plain ? std::string(1, each) : octal.data();
  }
  return "\"$(printf '" + format + "')\"";
}

}  // namespace

Character first_character(std::string_view text) {
  const auto byte = [&](std::size_t i) { return static_cast<unsigned char>(text[i]); };
  const std::uint32_t lead = byte(0);
  if (lead < 0x80) return {1, lead};
  const std::size_t length = lead >= 0xf0 ? 4 : lead >= 0xe0 ? 3 : 2;
  if (lead < 0xc2 || lead > 0xf4 || text.size() < length) return {};
  std::uint32_t code = lead & (0x7fU >> length);
  for (std::size_t i = 1; i < length; ++i) {
    if ((byte(i) & 0xc0U) != 0x80) return {};
    code = code << 6U | (byte(i) & 0x3fU);
  }
  static constexpr std::array<std::uint32_t, 5> kSmallest = {0, 0, 0x80, 0x800, 0x10000};
  const bool overlong = code < kSmallest[length];
  const bool surrogate = code >= 0xd800 && code <= 0xdfff;
  return overlong || surrogate || code > 0x10ffff ? Character{} : Character{length, code};
}

std::optional<std::size_t> first_unprintable(std::string_view text) {
  for (std::size_t at = 0; at < text.size();) {
    const std::size_t length = printable_character(text.substr(at)).length;
    if (length == 0) return at;
    at += length;
  }
  return std::nullopt;
}

std::string visible(std::string_view text) {
  std::string shown;
  while (!text.empty()) {
    const Character character = printable_character(text);
    const auto bytes = text.substr(0, std::max<std::size_t>(character.length, 1));
    if (character.length == 0)
      shown += printable(bytes);
    else if (is_invisible(character.code))
      shown += code_point_text(character.code);
    else
      shown += bytes;
    text.remove_prefix(bytes.size());
  }
  return shown;
}

std::string shell_quoted(std::string_view word) {
  constexpr std::string_view kPlain =
      "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-+./:@%,=";
  if (!word.empty() && word.find_first_not_of(kPlain) == std::string_view::npos) return std::string(word);
  if (first_unprintable(word)) return "'...'";
  if (visible(word) != word) return printf_word(word);
  std::string text = "'";
  // Between backquotes, a shell would remove the backslash of the usual '\''.
  for (const char each : word) text += each == '\'' ? R"('"'"')" : std::string(1, each);
  return text + "'";
}

}  // namespace redlock::options
