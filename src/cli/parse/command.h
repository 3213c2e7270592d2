// What the CLI knows about a command. Each file in cli/commands defines one Command. The parser, `--help`,
// the shell completions and the synopsis of the man page are made from these and from
// settings/options_table.h.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <variant>
#include <vector>

#include "cli/output/output.h"
#include "cli/settings/arguments.h"
#include "cli/system/signals.h"
#include "redlock/options.h"

namespace redlock::cli {

// Executes a command whose arguments are checked. It prints the result and returns the exit code.
// - A SimpleAction is short, and leaves nothing to clean up when a signal terminates it.
// - A SignalAction handles signals itself, because it holds or waits for something, or must restore the
//   terminal.
using SimpleAction = std::function<int(const ClientOptions&, Output&)>;
using SignalAction = std::function<int(const ClientOptions&, Signals&, Output&)>;
using Action = std::variant<SimpleAction, SignalAction>;

// Returns an action that calls execute(client, arguments, output) or execute(client, arguments, signals,
// output).
template <class Arguments, class... Rest>
Action action(int (*execute)(const ClientOptions&, const Arguments&, Rest&...),
              std::type_identity_t<Arguments> arguments) {
  return [execute, arguments = std::move(arguments)](const ClientOptions& client, Rest&... rest) {
    return execute(client, arguments, rest...);
  };
}

inline Action print_action(std::string text) {
  return [text = std::move(text)](const ClientOptions&, Output& output) { return output.finish(text); };
}

// The heading under which --help lists a command.
enum class Task : std::uint8_t { locks, inspection, monitoring, setup };

// What must be valid before a command is prepared. Each value includes the ones before it.
enum class Needs : std::uint8_t {
  nothing,
  options,   // the options for output: --color, -v and -q
  settings,  // the environment and the configuration file; without them, Input::client has its defaults
  nodes,
};

// Whether a command runs until it is stopped. It then picks up a password file that appears after its start.
enum class Service : std::uint8_t { no, yes, with_health };

struct Command {
  std::string_view name;
  Task task;
  // The positional arguments, as the help shows them and the parser accepts them. [NAME] is optional, `NAME
  // ...` can be repeated, and what follows `--` is a program to start.
  std::string_view arguments{};
  std::string_view summary;  // one phrase for the list of commands
  // Paragraphs that --help prints above and below the list of options. A line that begins with a space is not
  // wrapped.
  std::string_view description{};
  std::string_view footer{};
  // Converts and checks the command's arguments and options, and throws UsageError for the first mistake. It
  // must not start a thread: signals are not blocked yet, and threads inherit that.
  Action (*prepare)(const Input& input);

  Needs needs = Needs::nodes;
  Service service = Service::no;
  std::string (*choices)() = nullptr;  // what the shell completions offer as arguments, separated by spaces
  bool counts_arguments = false;       // prepare() gets any number of them in CommandLine::repeated
  bool exits_on_interrupt = false;     // after ^C, return the exit code instead of dying of the signal
  bool takes_listed_names = false;     // an argument in brackets is one name, not a list

  [[nodiscard]] bool starts_program() const { return arguments.find(" -- ") != std::string_view::npos; }
};

// These are defined in commands/all_commands.cpp.
const std::vector<Command>& all_commands();
std::vector<std::string> command_names();
const Command* find_command(std::string_view name);  // nullptr if there is none

}  // namespace redlock::cli
