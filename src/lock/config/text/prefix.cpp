#include "lock/config/text/prefix.h"

#include <algorithm>
#include <array>

#include "lock/config/text/visible_text.h"
#include "lock/core/acquire/own_keys.h"

namespace redlock::options {
namespace {

// What word processors and input methods put in place of ' and ".
constexpr std::array<std::string_view, 14> kTypographicQuotes = {"‘", "’", "‚", "‛", "“", "”",  "„",
                                                                 "‟", "«", "»", "‹", "›", "＂", "＇"};

// The zero-width non-joiner and joiner, and the emoji variation selector.
constexpr std::array<std::string_view, 3> kSpellingMarks = {"\u200c", "\u200d", "\ufe0f"};

}  // namespace

std::optional<std::string> prefix_problem(std::string_view prefix) {
  const std::string shown = visible(prefix);
  const bool has_quotes = std::ranges::any_of(kTypographicQuotes, [prefix](std::string_view quote) {
    return prefix.find(quote) != std::string_view::npos;
  });
  if (!has_quotes && shown == prefix) return std::nullopt;
  return "the prefix '" + shown + "' contains " +
         (has_quotes ? "typographic quotes" : "invisible characters") +
         ", so this client does not share locks with clients whose prefix does not contain them";
}

bool prefix_looks_pasted(std::string_view prefix) {
  std::string rest;
  for (const char byte : prefix) {
    rest += byte;
    for (const std::string_view mark : kSpellingMarks) {
      if (rest.size() <= mark.size() || !rest.ends_with(mark)) continue;
      const std::size_t at = rest.size() - mark.size();
      const bool follows_ascii = static_cast<unsigned char>(rest[at - 1]) < 0x80;
      if (!follows_ascii) rest.resize(at);
    }
  }
  return prefix_problem(rest).has_value();
}

std::optional<std::string> prefix_warning(std::string_view prefix) {
  const auto problem = prefix_problem(prefix);
  return problem ? std::optional(*problem + "; " + std::string(kPrefixRemedy)) : std::nullopt;
}

std::optional<std::string_view> reserved_key_error(std::string_view prefix, std::string_view name) {
  return core::is_own_key(prefix, name) ? std::optional(core::kOwnKeyRefusal) : std::nullopt;
}

}  // namespace redlock::options
