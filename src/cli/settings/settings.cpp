#include "cli/settings/settings.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <filesystem>

#include "cli/settings/arguments.h"
#include "cli/settings/node_list.h"
#include "cli/settings/option_text.h"
#include "redlock/duration.h"
#include "redlock/name.h"

namespace redlock::cli {

namespace {

std::string beside(const std::string& config, const std::string& path) {
  return (std::filesystem::path(config).parent_path() / path).string();
}

// Turns TRUE and Never into true and never, for flags and choices. Other values stay as they are.
std::string in_lower_case(const Option& option, std::string_view text) {
  std::string word(text);
  if (option.kind == Kind::flag || option.kind == Kind::choice)
    std::transform(word.begin(), word.end(), word.begin(),
                   [](char c) { return c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c; });
  return word;
}

}  // namespace

const char* environment(const char* name) {
  const char* value = std::getenv(name);
  return value != nullptr && *value != '\0' ? value : nullptr;
}

std::optional<std::string> value_fault(const Option& option, std::string_view where, std::string_view text) {
  const std::string word = in_lower_case(option, text);
  switch (option.kind) {
    case Kind::text:
    case Kind::path:
      return std::nullopt;
    case Kind::nodes:
      if (const auto nodes = parse_nodes(where, text); !nodes) return nodes.error();
      return std::nullopt;
    case Kind::duration:
      if (const auto duration = parse_duration(text); !duration)
        return fmt::format("{}: {}", where, duration.error());
      return std::nullopt;
    case Kind::flag:
      if (word == "true" || word == "false") return std::nullopt;
      return fmt::format("{}: invalid value '{}'; expected true or false", where, printable(text));
    case Kind::choice:
      if (has_word(option.choices, word)) return std::nullopt;
      return fmt::format("{}: invalid value '{}'; expected one of {}", where, printable(text),
                         commas(option.choices));
    case Kind::exit_code:
      if (const auto code = parse_exit_code(where, text); !code) return code.error();
      return std::nullopt;
    case Kind::permits:
      if (const auto permits = parse_permits(where, text); !permits) return permits.error();
      return std::nullopt;
  }
  return std::nullopt;
}

std::optional<Given> Settings::find(OptionName option) const {
  if (const auto said = said_.text(option))
    return Given{in_lower_case(*option, *said), fmt::format("--{}", option->name), Source::command_line};
  if (option->variable != nullptr && !ignored_.contains(option->name))
    if (const char* value = environment(option->variable))
      return Given{in_lower_case(*option, value), option->variable, Source::environment};
  if (!file_) return std::nullopt;
  const auto entry = file_->entries.find(option->name);
  if (entry == file_->entries.end()) return std::nullopt;
  const auto& [text, line] = entry->second;
  return Given{option->kind == Kind::path ? beside(file_->path, text) : in_lower_case(*option, text),
               fmt::format("{}:{}: {}", file_->path, line, option->name), Source::file};
}

}  // namespace redlock::cli
