// `redlock help`: prints the help for a command or a topic. parse/help.cpp makes the texts, which --help
// shares.
#include <algorithm>

#include "cli/parse/command.h"
#include "cli/parse/grammar.h"
#include "cli/parse/help.h"
#include "cli/system/text.h"
#include "redlock/name.h"

namespace redlock::cli {

namespace {

std::string help_topics() {
  return joined(command_names(), " ") + " options exit-codes";
}

Action prepare_help(const Input& input) {
  const std::vector<std::string>& topics = input.line.repeated;
  if (topics.empty()) return print_action(help(""));
  const std::string& topic = topics.front();
  if (topics.size() > 1) reject("help: too many arguments; try 'redlock help " + printable(topic) + "'");
  const std::string known = help_topics();
  if (std::ranges::count(split(known, ' '), topic) == 0) reject(unknown_command(topic));
  return print_action(help(topic));
}

}  // namespace

extern const Command kHelpCommand{.name = "help",
                                  .task = Task::setup,
                                  .arguments = "[COMMAND]",
                                  .summary = "show help for a command or topic",
                                  .prepare = prepare_help,
                                  .needs = Needs::nothing,
                                  .choices = help_topics,
                                  .counts_arguments = true};

}  // namespace redlock::cli
