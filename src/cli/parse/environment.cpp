// No variable can set the prefix or switch the guard off. Clients of 0.8 ignore such variables, so they could
// hold the same lock as a client that honors them.
#include "cli/parse/environment.h"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <string_view>

#include "cli/settings/options_table.h"
#include "cli/system/suggest.h"
#include "redlock/name.h"

namespace redlock::cli {

namespace {

constexpr std::string_view kOurs = "REDLOCK_";

constexpr const char* kPassword = "REDLOCK_PASSWORD";  // no option, since other users can see command lines
// Give no warning about these variables: they are set for the command of `run`, and for the password command.
constexpr std::array<std::string_view, 8> kOfCommands{
    "REDLOCK_NAME",       "REDLOCK_TOKEN",      "REDLOCK_FENCE",      "REDLOCK_OUTER",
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

// For an option that no variable can set: returns what to write instead of the variable. Returns nothing if
// the value would not switch the option on, as in REDLOCK_NO_GUARD=0.
std::optional<std::string> instead_of_variable(const Option& setting, std::string_view value) {
  if (setting.kind != Kind::flag)
    return fmt::format("--{0} '{1}', or '{0} = {1}' in the configuration file", setting.name,
                       printable(value));
  if (value != "true" && value != "1") return std::nullopt;
  return fmt::format("--{0}, or '{0} = true' in the configuration file", setting.name);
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

std::optional<std::string> warning_about(std::string_view name, std::string_view value) {
  std::vector<std::string> known = {kPassword};
  for (const Option& option : kOptions)
    if (option.variable != nullptr) known.emplace_back(option.variable);
  if (std::find(known.begin(), known.end(), name) != known.end() || is_foreign(name)) return std::nullopt;
  for (const Option& option : kOptions)
    if (option.in_file && option.variable == nullptr) known.push_back(variable_of(option.name));
  const auto meant = variable_meant(name, known);
  if (!meant && !name.starts_with(kOurs)) return std::nullopt;  // a variable of another program
  if (!meant)
    return fmt::format("unknown environment variable {}; see 'man redlock' for the supported variables",
                       printable(name));
  for (const Option& option : kOptions) {
    if (!option.in_file || option.variable != nullptr || *meant != variable_of(option.name)) continue;
    const auto instead = instead_of_variable(option, value);
    if (!instead) return std::nullopt;
    return name == *meant
               ? fmt::format("{} is ignored; use {}", name, *instead)
               : fmt::format("unknown environment variable {}; did you mean {}?", printable(name), *instead);
  }
  return fmt::format("unknown environment variable {}; did you mean {}?", printable(name), *meant);
}

}  // namespace

std::vector<std::string> unknown_variables() {
  std::vector<std::string> warnings;
  for (const char* const* variable = environ; *variable != nullptr; ++variable) {
    const std::string_view entry = *variable;
    const auto name = entry.substr(0, entry.find('='));
    if (!name.starts_with("REDLOCK") || entry.size() <= name.size() + 1) continue;
    if (auto warning = warning_about(name, entry.substr(name.size() + 1)))
      warnings.push_back(std::move(*warning));
  }
  return warnings;
}

}  // namespace redlock::cli
