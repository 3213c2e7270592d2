#include "cli/parse/pasted_text.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <string_view>

#include "cli/display/table.h"
#include "cli/settings/option_text.h"
#include "cli/system/text.h"

namespace redlock::cli {

namespace {

// The hyphens and dashes of Unicode's general punctuation, the minus sign, and the small and full-width
// forms.
constexpr std::array<std::string_view, 11> kDashes{"-",      "\u2010", "\u2011", "\u2012", "\u2013", "\u2014",
                                                   "\u2015", "\u2212", "\ufe58", "\ufe63", "\uff0d"};

// Returns what follows the leading dashes, or nothing unless one of them is typographic.
std::optional<std::string_view> after_long_dash(std::string_view text) {
  bool is_typographic = false;
  while (true) {
    const auto dash =
        std::ranges::find_if(kDashes, [&](std::string_view each) { return text.starts_with(each); });
    if (dash == kDashes.end()) return is_typographic ? std::optional(text) : std::nullopt;
    is_typographic = is_typographic || *dash != "-";
    text.remove_prefix(dash->size());
  }
}

// Returns the option with its proper dashes, or an empty text if the command has no such option.
std::string proper_option(std::string_view text, std::string_view command) {
  const std::string_view name = text.substr(0, text.find('='));
  if (name.empty()) return {};
  for (const Option& option : kOptions) {
    if (!belongs_to(option, command) && !belongs_to(option, "")) continue;
    if (name == option.name) return fmt::format("--{}", name);
    const bool is_letter = name.find_first_not_of(option.letter) == std::string_view::npos;
    if (is_letter && (name.size() == 1 || option.repeatable)) return fmt::format("-{}", name);
  }
  return {};
}

bool is_positional(const std::string& argument, const CommandLine& line) {
  return std::ranges::count(line.repeated, argument) > 0 ||
         std::ranges::any_of(line.arguments, [&](const auto& entry) { return entry.second == argument; });
}

}  // namespace

std::optional<std::string> pasted_option_error(std::span<const std::string> arguments,
                                               const ParseResult& parsed) {
  const CommandLine& line = parsed.line;
  const bool has_separator = parsed.starts_program() && line.repeated.size() > 1;
  for (const std::string& argument : arguments) {
    const auto rest = after_long_dash(argument);
    if (!rest || (parsed.error.empty() && !is_positional(argument, line))) continue;
    const std::string meant = rest->empty() && has_separator ? "--" : proper_option(*rest, line.command);
    if (meant.empty()) continue;
    // Leave out the value, which may be a password.
    return fmt::format("'{}' has a typographic dash; retype it as {}", argument.substr(0, argument.find('=')),
                       meant);
  }
  return std::nullopt;
}

std::optional<std::string> pasted_name_warning(const CommandLine& line) {
  if (line.program.empty() || line.repeated.size() < 2) return std::nullopt;
  const auto name = std::ranges::find_if(line.repeated, [](const std::string& each) {
    return after_long_dash(each) || each.ends_with("\u201d") || each.ends_with("\u2019");
  });
  if (name == line.repeated.end()) return std::nullopt;
  constexpr std::size_t kMaxWidth = 40;
  return fmt::format("'{}' is taken as a lock name; if it is part of an option, retype its dash or quotes",
                     shortened(visible(*name), kMaxWidth, false));
}

}  // namespace redlock::cli
