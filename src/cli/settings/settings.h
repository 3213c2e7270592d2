// Finds the value of a setting: on the command line, else in the environment, else in the configuration file.
// Each value remembers its source, so that an error can name it.
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <string_view>

#include "cli/settings/config_file.h"
#include "cli/settings/options_table.h"
#include "cli/settings/parsed_options.h"

namespace redlock::cli {

// Returns the option that a configuration file can set by this name; nullptr if there is none.
constexpr const Option* find_setting(std::string_view name) {
  const Option* option = find_option(name);
  return option != nullptr && option->in_file ? option : nullptr;
}

// Returns an error if `text` is not a valid value for this option. Checks only the text, not other settings
// or files. The error starts with `where`, the source of the value.
std::optional<std::string> value_error(const Option& option, std::string_view where, std::string_view text);

enum class Source { command_line, environment, file };

struct Given {
  std::string text;
  std::string where;  // "--ttl", "REDLOCK_NODES", "/etc/redlock/redlock.conf:3: ttl"
  Source source = Source::command_line;
};

class Settings {
 public:
  Settings(const ParsedOptions& said, const std::optional<ConfigFile>& file) : said_(said), file_(file) {}
  [[nodiscard]] std::optional<Given> find(OptionName option) const;
  // Like find(), but converts the value. Throws UsageError if it is invalid.
  [[nodiscard]] std::optional<std::chrono::milliseconds> duration(OptionName option) const;
  [[nodiscard]] const std::optional<ConfigFile>& file() const { return file_; }

 private:
  const ParsedOptions& said_;
  const std::optional<ConfigFile>& file_;
};

// Returns the value of an environment variable; nullptr if it is not set or empty.
const char* environment(const char* name);

}  // namespace redlock::cli
