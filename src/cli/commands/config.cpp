// `redlock config`: shows the settings in effect, and where each comes from. It shows unset ones too: a user
// may be looking for one that they forgot.
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <unistd.h>

#include <algorithm>

#include "cli/display/table.h"
#include "cli/output/json.h"
#include "cli/parse/command.h"
#include "cli/password/password_command.h"
#include "cli/settings/settings.h"
#include "cli/system/text.h"
#include "lock/config/default_ttl.h"
#include "lock/settings/client_settings.h"
#include "redlock/duration.h"
#include "redlock/name.h"

namespace redlock::cli {

namespace {

// The settings as `redlock config` shows them. Passwords are masked.
struct EffectiveConfig {
  struct Setting {
    std::string name;
    std::optional<std::string> value;
    std::string source;  // command_line, environment, file, default
    std::string where;   // --ttl, REDLOCK_NODES, FILE:LINE; empty for a default
  };
  std::string file;  // the configuration file; empty: none was found
  std::vector<Setting> settings;
};

std::string config_json(const EffectiveConfig& config) {
  Json settings = Json::array();
  for (const auto& setting : config.settings)
    settings.push_back({{"name", setting.name},
                        {"value", value_or_null(setting.value)},
                        {"source", setting.source},
                        {"where", text_or_null(setting.where)}});
  return line({{"config", {{"file", text_or_null(config.file)}, {"settings", settings}}}});
}

const char* name_of(Source source) {
  switch (source) {
    case Source::command_line:
      return "command_line";
    case Source::environment:
      return "environment";
    case Source::file:
      return "file";
  }
  return "";
}

// Returns the value in quotes if it is empty or has spaces at its ends, because a user could not see those.
// Two prefixes that differ only in such spaces belong to different locks.
std::string shown_value(const std::optional<std::string>& value) {
  if (!value) return "-";
  const bool bare = !value->empty() && trimmed(*value) == *value;
  return bare ? visible(*value) : fmt::format("\"{}\"", visible(*value));
}

// On a terminal, each node gets a line of its own.
std::vector<std::string> value_lines(const EffectiveConfig::Setting& setting, std::size_t width) {
  const bool splits = width > 0 && setting.name == "nodes";
  std::vector<std::string> lines(1);
  bool after_separator = false;
  for (const char c : shown_value(setting.value)) {
    const bool is_separator = c == ',' || c == ' ';
    if (splits && after_separator && !is_separator) lines.emplace_back();
    lines.back() += c;
    after_separator = is_separator;
  }
  return lines;
}

// `width` is that of the terminal; 0 means no limit.
std::string config_table(const EffectiveConfig& config, std::size_t width) {
  std::string text = config.file.empty() ? std::string("configuration file: none found\n")
                                         : fmt::format("configuration file: {}\n", printable(config.file));
  std::size_t widest = 0;
  for (const auto& setting : config.settings)
    widest = std::max(widest, std::min<std::size_t>(value_lines(setting, width).back().size(), 40));
  for (const auto& setting : config.settings) {
    std::vector<std::string> rows;
    const auto add_row = [&](std::string_view value, std::size_t padding) {
      rows.push_back(fmt::format("  {:<16} {:<{}}", rows.empty() ? setting.name : "", value, padding));
    };
    for (const auto& value : value_lines(setting, width)) add_row(value, widest);
    const std::string_view where = setting.where.empty() ? std::string_view(setting.source) : setting.where;
    const std::string source = fmt::format("({})", setting.value ? where : "not set");
    if (width == 0 || columns_of(rows.back()) + 2 + columns_of(source) <= width) {
      rows.back() += "  " + source;
    } else {
      add_row(source, 0);
    }
    text += fmt::format("{}\n", fmt::join(rows, "\n"));
  }
  return text;
}

// `settings` has a TTL only if the user has set one, because the default depends on max-ttl. `ttl` is the one
// in effect.
EffectiveConfig effective(const Settings& settings, std::chrono::milliseconds ttl) {
  EffectiveConfig config;
  if (settings.file()) config.file = settings.file()->path;
  for (const Option& each : kOptions) {
    if (!each.in_file) continue;
    auto& shown = config.settings.emplace_back();
    shown.name = each.name;
    if (const auto given = settings.find(each)) {
      shown.value = each.name == "password-command" ? shown_command(given->text)
                    : each.kind == Kind::nodes      ? shown_nodes(given->text)
                                                    : mask_passwords(given->text);
      shown.source = name_of(given->source);
      shown.where = given->where;
      // For a value from the file, `where` ends with the setting's name: "redlock.conf:3: ttl". Remove the
      // name, because the table has a column for it.
      if (given->source == Source::file) shown.where.resize(shown.where.size() - each.name.size() - 2);
    } else {
      shown.source = "default";
      if (each.default_value != nullptr)
        shown.value = each.name == "ttl" ? format_duration(ttl) : each.default_value;
    }
  }
  auto& password = config.settings.emplace_back();
  password.name = "password";
  password.source = "default";
  const auto password_file = settings.find("password-file");
  if (environment("REDLOCK_PASSWORD") && !uses_password_command(settings) &&
      (!password_file || password_file->source != Source::command_line)) {
    password.value = "***";
    password.source = "environment";
    password.where = "REDLOCK_PASSWORD";
  }
  return config;
}

Action prepare_config(const Input& input) {
  return [config = effective(input.settings, input.ttl(options::ttl_for_nodes(input.client)))](
             const ClientOptions&, Output& output) {
    return output.finish(output.json ? config_json(config)
                                     : config_table(config, terminal_width(STDOUT_FILENO)));
  };
}

}  // namespace

extern const Command kConfigCommand{
    .name = "config",
    .task = Task::setup,
    .summary = "show the effective configuration",
    .description =
        "Shows each setting and its source: the command line, the environment, a line of the configuration "
        "file, or the default. Passwords are shown as ***.",
    .prepare = prepare_config,
    .needs = Needs::settings};

}  // namespace redlock::cli
