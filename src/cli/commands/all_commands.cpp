// The list of commands. Each is defined in the file of this directory that has its name.
#include "cli/parse/command.h"

namespace redlock::cli {

// The help and the shell completions show the commands in this order. This is a macro because the list is
// needed twice: to declare the objects, and to collect them.
#define REDLOCK_COMMANDS                                                                             \
  kRunCommand, kAcquireCommand, kExtendCommand, kReleaseCommand, kInspectCommand, kLeaderCommand,    \
      kListCommand, kTopCommand, kBreakCommand, kReplaceCommand, kStatusCommand, kProbeCommand,      \
      kHealthCommand, kDoctorCommand, kExporterCommand, kAgentCommand, kBenchCommand, kSlotsCommand, \
      kInitCommand, kConfigCommand, kCompletionCommand, kHelpCommand

extern const Command REDLOCK_COMMANDS;

const std::vector<Command>& all_commands() {
  static const std::vector<Command> commands{REDLOCK_COMMANDS};
  return commands;
}

std::vector<std::string> command_names() {
  std::vector<std::string> names;
  for (const Command& command : all_commands()) names.emplace_back(command.name);
  return names;
}

const Command* find_command(std::string_view name) {
  for (const Command& command : all_commands())
    if (command.name == name) return &command;
  return nullptr;
}

}  // namespace redlock::cli
