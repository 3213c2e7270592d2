// Collects and prints the settings. Shows unset settings too: a user may be looking for one that they forgot.
#include "cli/parse/config.h"

#include <fmt/format.h>

#include <algorithm>

#include "cli/output/commands.h"
#include "cli/output/json.h"
#include "cli/password/password_command.h"
#include "cli/settings/node_list.h"
#include "cli/settings/secrets.h"
#include "cli/system/text.h"
#include "redlock/duration.h"
#include "redlock/name.h"

namespace redlock::cli {

namespace {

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

// Returns the value in quotes if it is empty or has blanks at its ends, because a user could not see those.
// Two prefixes that differ only in such blanks belong to different locks.
std::string shown(const std::optional<std::string>& value) {
  if (!value) return "-";
  const bool bare = !value->empty() && trimmed(*value) == *value;
  return bare ? visible(*value) : fmt::format("\"{}\"", visible(*value));
}

std::string table(const ConfigArguments& config) {
  std::string text = config.file.empty() ? std::string("configuration file: none found\n")
                                         : fmt::format("configuration file: {}\n", printable(config.file));
  std::size_t widest = 0;
  for (const auto& setting : config.settings)
    widest = std::max(widest, std::min<std::size_t>(shown(setting.value).size(), 40));
  for (const auto& setting : config.settings) {
    const std::string_view where = setting.where.empty() ? std::string_view(setting.source) : setting.where;
    text += fmt::format("  {:<16} {:<{}}  ({})\n", setting.name, shown(setting.value), widest,
                        setting.value ? where : "not set");
  }
  return text;
}

}  // namespace

ConfigArguments effective(const Settings& settings, const std::optional<ConfigFile>& file,
                          std::chrono::milliseconds ttl) {
  ConfigArguments config;
  if (file) config.file = file->path;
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
      // For a value from the file, `where` ends with the setting's name: "redlock.conf:3: ttl". Remove the name,
      // because the table has a column for it.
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
  if (environment("REDLOCK_PASSWORD") != nullptr && !uses_password_command(settings) &&
      (!password_file || password_file->source != Source::command_line)) {
    password.value = "***";
    password.source = "environment";
    password.where = "REDLOCK_PASSWORD";
  }
  return config;
}

int config(const ConfigArguments& arguments, Output& output) {
  return number(output.print(output.json ? config_json(arguments) : table(arguments)) ? Exit::ok
                                                                                      : Exit::internal);
}

}  // namespace redlock::cli
