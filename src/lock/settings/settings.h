// Finds the value of a setting: on the command line, else in the environment, else in the configuration file.
// Each value remembers its source, so that an error can name it.
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <string_view>

#include "lock/settings/config_file.h"
#include "lock/settings/settings_table.h"

namespace redlock::settings {

// Returns the option that a configuration file can set by this name; nullptr if there is none.
constexpr const Option* find_setting(std::string_view name) {
  const Option* option = find_option(kSettings, name);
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

// The options of the command line. The library has none.
class Flags {
 public:
  // The parser fills the member that fits the option.
  struct Value {
    bool set = false;                   // a flag
    int count = 0;                      // a repeatable flag
    std::optional<std::string> text{};  // the last value; empty if an optional one was left out
    std::vector<std::string> texts{};   // a repeatable option with a value
  };

  [[nodiscard]] const Value& value(const Option& option) const {
    static const Value none;
    const auto found = values_.find(option.name);
    return found == values_.end() ? none : found->second;
  }

 protected:
  std::map<std::string_view, Value> values_;
};

class Sources {
 public:
  Sources(const Flags& said, const std::optional<ConfigFile>& file) : said_(said), file_(file) {}
  [[nodiscard]] std::optional<Given> find(SettingName option) const;
  // Like find(), but converts the value. Throws UsageError if it is invalid.
  [[nodiscard]] std::optional<std::chrono::milliseconds> duration(SettingName option) const;
  [[nodiscard]] const Flags& flags() const { return said_; }
  [[nodiscard]] const std::optional<ConfigFile>& file() const { return file_; }

 private:
  const Flags& said_;
  const std::optional<ConfigFile>& file_;
};

// Returns the value of an environment variable in UTF-8; nothing if it is not set or empty.
std::optional<std::string> environment(const char* name);

}  // namespace redlock::settings
