#include "cli/settings/settings.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <filesystem>

#include "cli/settings/node_list.h"
#include "cli/settings/option_text.h"
#include "cli/settings/usage_error.h"
#include "cli/system/text.h"
#include "lock/config/text/url_parts.h"
#include "redlock/duration.h"
#include "redlock/name.h"

namespace redlock::cli {

namespace {

// Turns TRUE and Never into true and never, for flags and choices. Other values stay as they are.
std::string in_lower_case(const Option& option, std::string_view text) {
  return option.kind == Kind::flag || option.kind == Kind::choice ? options::lower(text) : std::string(text);
}

}  // namespace

const char* environment(const char* name) {
  const char* value = std::getenv(name);
  return value != nullptr && *value != '\0' ? value : nullptr;
}

std::optional<std::string> value_error(const Option& option, std::string_view where, std::string_view text) {
  const std::string lowered = in_lower_case(option, text);
  switch (option.kind) {
    case Kind::text:
    case Kind::path:
    case Kind::number:
      return std::nullopt;
    case Kind::nodes:
      if (const auto nodes = parse_nodes(where, text); !nodes) return nodes.error();
      return std::nullopt;
    case Kind::duration:
      if (const auto duration = parse_duration(text); !duration)
        return fmt::format("{}: {}", where, duration.error());
      return std::nullopt;
    case Kind::flag:
      if (lowered == "true" || lowered == "false") return std::nullopt;
      return fmt::format("{}: invalid value '{}'; expected true or false", where, printable(text));
    case Kind::choice:
      if (std::ranges::count(split(option.choices, ' '), lowered) > 0) return std::nullopt;
      return fmt::format("{}: invalid value '{}'; expected one of {}", where, printable(text),
                         commas(option.choices));
  }
  return std::nullopt;
}

std::optional<Given> Settings::find(OptionName option) const {
  if (const auto said = said_.text(option))
    return Given{in_lower_case(*option, *said), fmt::format("--{}", option->name), Source::command_line};
  if (option->variable != nullptr)
    if (const char* value = environment(option->variable))
      return Given{in_lower_case(*option, value), option->variable, Source::environment};
  if (!file_) return std::nullopt;
  const auto entry = file_->entries.find(option->name);
  if (entry == file_->entries.end()) return std::nullopt;
  const auto& [text, line] = entry->second;
  const auto directory = std::filesystem::path(file_->path).parent_path();
  return Given{option->kind == Kind::path ? (directory / text).string() : in_lower_case(*option, text),
               fmt::format("{}:{}: {}", file_->path, line, option->name), Source::file};
}

std::optional<std::chrono::milliseconds> Settings::duration(OptionName option) const {
  const auto given = find(option);
  if (!given) return std::nullopt;
  return or_reject(parse_duration(given->text), given->where + ": ");
}

}  // namespace redlock::cli
