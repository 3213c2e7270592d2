// Makes the texts of --help. The manual, docs/man/redlock.1, explains the same at more length.
#include "cli/parse/help.h"

#include <fmt/format.h>

#include <algorithm>

#include "cli/settings/commands_table.h"
#include "cli/settings/option_text.h"
#include "cli/settings/options_table.h"

namespace redlock::cli {

namespace {

constexpr std::size_t kWidth = 80;

constexpr std::string_view kBelowOptions = R"(
The command line counts more than the environment, and the environment more
than the settings file. Durations: 250ms 10s 2m 1h30m.

exit codes:
  0         done; run: the command's own code
  1         release, break: there was nothing; doctor: warnings
  2         doctor: errors
  64        usage
  65        the key is no lock but other data; inspect, list: a fault;
            init: refused
  69        no quorum, nodes that still settle, or too slow
  70        internal
  75        held by somebody else
  76        the lease was lost
  77        not permitted
  126, 127  the command can't be started, or was not found
  128+N     ended by signal N

example:
  export REDLOCK_NODES=redis://10.0.0.1,redis://10.0.0.2,redis://10.0.0.3
  redlock run --wait 30s nightly-report -- make report
)";

std::string synopsis(const CommandText& command) {
  const bool has_options = std::any_of(kOptions.begin(), kOptions.end(), [&](const Option& option) {
    return belongs_to(option, command.name);
  });
  std::string text(command.name);
  if (has_options) text += " [OPTIONS]";
  if (!command.arguments.empty()) text += fmt::format(" {}", command.arguments);
  return text;
}

// Returns the wrapped text with an empty line behind it. Returns nothing for an empty text.
std::string paragraphs(std::string_view text) {
  std::string lines;
  for (const std::string& line : lines_of(text, kWidth)) lines += line + "\n";
  return lines.empty() ? lines : lines + "\n";
}

std::string program_help() {
  std::string text =
      "redlock: a lock kept by a majority of independent Redis masters\n\n"
      "usage: redlock [OPTIONS] COMMAND ...\n\ncommands; 'redlock COMMAND --help' shows the options of "
      "one:\n";
  for (const CommandText& command : kCommands)
    text += fmt::format("  {:<36} {}\n", synopsis(command), command.summary);
  return text + "\noptions, before or after the command:\n" + options_help("") + std::string(kBelowOptions);
}

}  // namespace

std::string help(std::string_view command) {
  const auto* const found = std::find_if(kCommands.begin(), kCommands.end(),
                                         [&](const CommandText& each) { return each.name == command; });
  if (found == kCommands.end() || found->above.empty()) return program_help();
  const std::string options = options_help(command);
  return fmt::format(
      "usage: redlock {}\n\n{}{}{}{}'redlock help' lists the options of all commands, and the exit codes.\n",
      synopsis(*found), paragraphs(found->above), options, options.empty() ? "" : "\n",
      paragraphs(found->below));
}

}  // namespace redlock::cli
