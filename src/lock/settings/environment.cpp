// No variable can set the prefix or switch the guard off. Clients of 0.8 ignore such variables, so they could
// hold the same lock as a client that honors them.
#include "lock/settings/environment.h"

#include <uv.h>

#include <algorithm>
#include <array>
#include <string_view>

#include "lock/config/text/url_parts.h"
#include "lock/settings/secrets.h"
#include "lock/settings/suggest.h"
#include "lock/settings/usage_error.h"
#include "redlock/name.h"

namespace redlock::settings {

namespace {

constexpr std::string_view kOurs = "REDLOCK_";

constexpr const char* kPassword = "REDLOCK_PASSWORD";  // no option, since other users can see command lines
// Give no warning about these: they are set for the agent, the command of `run`, and the password command.
constexpr std::array<std::string_view, 9> kOfCommands{
    "REDLOCK_ALSO",       "REDLOCK_NAME",       "REDLOCK_TOKEN",      "REDLOCK_FENCE",     "REDLOCK_OUTER",
    "REDLOCK_LOGIN_NODE", "REDLOCK_LOGIN_HOST", "REDLOCK_LOGIN_PORT", "REDLOCK_LOGIN_USER"};
// Give no warning about variables that begin like this: the project's own scripts and tests use them.
constexpr std::array<std::string_view, 11> kForeign{"REDLOCK_BENCH",   "REDLOCK_CHAOS_", "REDLOCK_CLOCK_",
                                                    "REDLOCK_DEBIAN_", "REDLOCK_FUZZ_",  "REDLOCK_NODES_DIR",
                                                    "REDLOCK_PROGRAM", "REDLOCK_SIM_",   "REDLOCK_TEST_",
                                                    "REDLOCK_TIDY_",   "REDLOCK_TRUTH_"};
// Give no warning about variables with these parts in their names. Kubernetes sets them for every service,
// and a service may be called redlock-something.
constexpr std::array<std::string_view, 3> kOfServices{"_SERVICE_HOST", "_SERVICE_PORT", "_PORT"};

bool is_foreign(std::string_view name) {
  return std::ranges::any_of(kForeign, [&](std::string_view prefix) { return name.starts_with(prefix); }) ||
         std::ranges::any_of(
             kOfServices, [&](std::string_view part) { return name.find(part) != std::string_view::npos; }) ||
         std::find(kOfCommands.begin(), kOfCommands.end(), name) != kOfCommands.end();
}

// Returns the name of the environment variable for a setting, such as REDLOCK_NO_GUARD for no-guard. For some
// settings there is no such variable, but a user may have tried it.
std::string variable_of(std::string_view setting) {
  std::string name(kOurs);
  for (const char c : setting) name += c == '-' ? '_' : static_cast<char>(c - 'a' + 'A');
  return name;
}

// Returns the options of `command` that no variable can set, although a user may expect one. REDLOCK_VERSION
// is a natural name for the version to install.
std::vector<const Option*> options_without_variable(std::span<const Option> table, std::string_view command) {
  std::vector<const Option*> found;
  for (const Option& option : table)
    if ((option.commands.empty() || options::has_term(option.commands, command)) &&
        find_option(table, option.name)->variable == nullptr && option.name != "version" &&
        option.name != "help" && !is_foreign(variable_of(option.name)))
      found.push_back(&option);
  return found;
}

// Returns the value of a variable as the option would have it: "true" for the 1 of a flag.
std::string as_value(const Option& option, std::string_view text) {
  const auto truth = option.kind == Kind::flag ? options::truth_of(options::lower(text)) : std::nullopt;
  if (!truth) return std::string(text);
  return *truth ? "true" : "false";
}

std::string shown_text(std::string_view value) {
  return printable(mask_passwords(value));
}

// Returns what to write instead of a variable with this value.
std::string instead_of_variable(const Option& option, std::string_view value) {
  const bool is_flag = option.kind == Kind::flag;
  const bool is_off = is_flag && value == "false";
  std::string text = concat("--", option.name, is_off ? "=false" : "");
  if (!is_flag) text += concat(" '", shown_text(value), "'");
  if (!option.in_file) return text;
  return concat(text, ", or '", option.name, " = ", is_flag && !is_off ? "true" : shown_text(value),
                "' in the configuration file");
}

std::optional<std::string> value_in_effect(const Option& option, const Sources& settings) {
  if (const auto given = settings.find(option)) return given->text;
  if (option.kind == Kind::flag) return "false";
  return option.default_value != nullptr ? std::optional<std::string>(option.default_value) : std::nullopt;
}

std::string without_underscores(std::string_view name) {
  std::string letters(name);
  std::erase_if(letters, [](char c) { return c == '_' || c == '-'; });
  return letters;
}

// Returns the name among `known` that the user probably meant.
std::optional<std::string> variable_meant(std::string_view name, const std::vector<std::string>& known) {
  const auto same = std::ranges::find_if(
      known, [&](const std::string& each) { return without_underscores(each) == without_underscores(name); });
  if (same != known.end()) return *same;
  return name.starts_with(kOurs) ? nearest(name, known) : std::nullopt;
}

std::optional<std::string> warning_about(std::string_view name, std::string_view value,
                                         std::span<const Option> table, std::string_view command) {
  std::vector<std::string> known = {kPassword};
  for (const Option& option : table)
    if (option.variable != nullptr) known.emplace_back(option.variable);
  if (std::find(known.begin(), known.end(), name) != known.end() || is_foreign(name)) return std::nullopt;
  for (const Option* option : options_without_variable(table, command))
    if (name == variable_of(option->name)) return std::nullopt;  // see reject_ignored_variables()
  for (const Option& option : table)
    if (option.in_file && option.variable == nullptr) known.push_back(variable_of(option.name));
  const auto meant = variable_meant(name, known);
  if (!meant && !name.starts_with(kOurs)) return std::nullopt;  // a variable of another program
  if (!meant)
    return concat("unknown environment variable ", printable(name),
                  "; see 'man redlock' for the supported variables");
  for (const Option& option : table) {
    if (!option.in_file || option.variable != nullptr || *meant != variable_of(option.name)) continue;
    if (option.kind == Kind::flag && as_value(option, value) == "false") return std::nullopt;
    return concat("unknown environment variable ", printable(name), "; did you mean ",
                  instead_of_variable(option, as_value(option, value)), "?");
  }
  return concat("unknown environment variable ", printable(name), "; did you mean ", *meant, "?");
}

}  // namespace

std::vector<std::string> unknown_variables(std::span<const Option> table, std::string_view command) {
  uv_env_item_t* items = nullptr;
  int count = 0;
  if (uv_os_environ(&items, &count) != 0) reject("cannot read the environment");
  std::vector<std::pair<std::string, std::string>> variables;
  for (const uv_env_item_t& item : std::span(items, static_cast<std::size_t>(count)))
    variables.emplace_back(item.name, item.value);
  uv_os_free_environ(items, count);
  std::vector<std::string> warnings;
  for (const auto& [name, value] : variables) {
    if (!name.starts_with("REDLOCK") || value.empty()) continue;
    auto warning = warning_about(name, value, table, command);
    if (!warning) continue;
    // After a mere warning, the password could go out in clear text.
    const std::string letters = without_underscores(name);
    if (letters.starts_with("REDLOCKTLS") || letters.starts_with("REDLOCKSSL")) reject(*warning);
    warnings.push_back(std::move(*warning));
  }
  return warnings;
}

void reject_ignored_variables(const Sources& settings, std::span<const Option> table,
                              std::string_view command) {
  for (const Option* option : options_without_variable(table, command)) {
    const std::string variable = variable_of(option->name);
    const auto text = environment(variable.c_str());
    if (!text) continue;
    const std::string wanted = as_value(*option, *text);
    const auto actual = value_in_effect(*option, settings);
    if (wanted == actual || std::ranges::count(settings.flags().value(*option).texts, wanted) > 0) continue;
    reject(concat(variable, " is '", shown_text(*text), "', but the environment cannot set --", option->name,
                  actual ? concat(", which is '", shown_text(*actual), "'") : "", "; unset ", variable,
                  ", or ", option->name == "prefix" ? "stop all clients and make them all " : "", "use ",
                  instead_of_variable(*option, wanted)));
  }
}

}  // namespace redlock::settings
