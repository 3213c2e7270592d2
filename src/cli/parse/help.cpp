// Makes the texts of --help. The man page, docs/man/redlock.1, explains the same at more length.
#include "cli/parse/help.h"

#include <fmt/format.h>

#include "cli/parse/command.h"
#include "cli/settings/option_text.h"

namespace redlock::cli {

namespace {

constexpr std::size_t kWidth = 80;

constexpr std::string_view kOverview =
    R"(redlock: distributed locks on a majority of independent Redis servers

usage: redlock [OPTIONS] COMMAND ...

Use locks:
{}
Troubleshoot locks:
{}
Monitor nodes:
{}
Set up and maintain:
{}
Example:
  export REDLOCK_NODES=redis://10.0.0.1,redis://10.0.0.2,redis://10.0.0.3
  redlock run --wait 30s nightly-report -- make report

See 'redlock COMMAND --help' for a command, 'redlock help options' for global
options and node URLs, 'redlock help exit-codes', or 'man redlock'.
The full manual begins at docs/README.md in redlock's source tree.
)";

constexpr std::string_view kGlobalOptions = R"(Global options, accepted before or after the command:
{}
Flags override environment variables, which override the configuration file.
D is a duration, such as 250ms, 10s, 2m or 1h30m.
)";

constexpr std::string_view kExitCodes =
    R"(Exit codes ('redlock run' also passes on the exit code of its command):
  0         success
  1         the lock was not held (release, break, leader, inspect --held),
            or doctor found warnings
  2         doctor found errors
  64        invalid usage or configuration
  65        the key is not a lock, inspect or list found an invalid lock state,
            or init refused to initialize the nodes
  69        no quorum: too many nodes are unreachable, quarantined or slow
  70        internal error
  75        the lock is held by another client
  76        the lease was lost
  77        permission denied
  126, 127  the command could not be started, or was not found
  128+N     terminated by signal N
)";

std::string synopsis(const Command& command) {
  std::string text(command.name);
  if (!options_of(command.name).empty()) text += " [OPTIONS]";
  if (!command.arguments.empty()) text += fmt::format(" {}", command.arguments);
  return text;
}

// Returns the wrapped text with an empty line after it. Returns nothing for an empty text.
std::string paragraphs(std::string_view text) {
  std::string lines;
  for (const std::string& line : lines_of(text, kWidth)) lines += line + "\n";
  return lines.empty() ? lines : lines + "\n";
}

std::string command_list(Task task) {
  std::string text;
  for (const Command& command : all_commands())
    if (command.task == task) text += fmt::format("  {:<12}{}\n", command.name, command.summary);
  return text;
}

}  // namespace

std::string help(std::string_view command) {
  if (command == "options") return fmt::format(kGlobalOptions, options_help(""));
  if (command == "exit-codes") return std::string(kExitCodes);
  const Command* const found = find_command(command);
  if (found == nullptr || found->description.empty())
    return fmt::format(kOverview, command_list(Task::locks), command_list(Task::inspection),
                       command_list(Task::monitoring), command_list(Task::setup));
  const std::string options = options_help(command);
  return fmt::format(
      "usage: redlock {}\n\n{}{}{}{}See also 'redlock help options' and 'redlock help exit-codes'.\n",
      synopsis(*found), paragraphs(found->description), options, options.empty() ? "" : "\n",
      paragraphs(found->footer));
}

}  // namespace redlock::cli
