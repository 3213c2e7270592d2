// A command line is handled in two steps. The first checks everything, reports any mistake as one line with
// exit code 64, and starts no thread. The second blocks signals if the command handles them, and only then
// prints and executes.
#include "cli/cli.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <utility>
#include <variant>

#include "cli/output/log.h"
#include "cli/parse/client_options.h"
#include "cli/parse/grammar.h"
#include "cli/parse/pasted_text.h"
#include "cli/parse/typed_options.h"
#include "cli/settings/option_text.h"
#include "cli/settings/settings.h"
#include "cli/system/advice.h"
#include "cli/system/standard_error.h"
#include "lock/config/check.h"
#include "lock/config/node_mode.h"
#include "lock/config/node_url_list.h"
#include "lock/config/password_file.h"
#include "lock/config/text/setting_name.h"
#include "lock/settings/client_settings.h"
#include "lock/settings/environment.h"
#include "redlock/name.h"

namespace redlock::cli {

namespace {

struct Invocation {
  const Command* command = nullptr;
  Action action;
  ClientOptions client;
  int verbosity = 0;
  bool json_log = false;
  std::string config_file;            // the one that was read; empty: none
  std::vector<std::string> warnings;  // about the settings; they may explain a mistake
};

// Call this even if the rest of the command line is wrong: the error message needs the color, too.
void set_color(Output& output, const std::optional<Given>& given) {
  if (!given) return;
  output.color = given->text == "always"  ? Color::always
                 : given->text == "never" ? Color::never
                                          : Color::automatic;
}

// An empty value usually comes from an unset variable, and must not pass for a missing option.
void reject_empty_values(const CommandLine& line) {
  for (const std::string_view owner : {std::string_view(line.command), std::string_view()})
    for (const Option* option : options_of(owner)) {
      const bool is_empty = line.text(*option) == "" || std::ranges::count(line.texts(*option), "") > 0;
      if (is_empty && !option->may_be_empty && !option->value_is_optional)
        reject(fmt::format("--{}: the value is empty; check for an unset variable, or omit the option",
                           option->name));
    }
}

// Parses the command line, and sets `output` from --json, -q and --color even if there is a mistake.
ParseResult read_command_line(const std::vector<std::string>& arguments, Output& output) {
  const auto dashes = std::find(arguments.begin(), arguments.end(), "--");
  const bool has_dashes = dashes != arguments.end();
  ParseResult parsed = parse_arguments(arguments);
  const bool starts_program = parsed.starts_program();
  const CommandLine& line = parsed.line;
  // The parser may have stopped before it has read the option.
  output.json =
      line.text("json") ? line.has("json") : std::find(arguments.begin(), dashes, "--json") != dashes;
  output.quiet = line.has("quiet");
  const std::optional<ConfigFile> no_file;
  const auto color = Settings(line, no_file).find("color");
  set_color(output, color);
  if (!parsed.text.empty()) return parsed;
  if (const auto error = pasted_option_error({arguments.begin(), dashes}, parsed)) reject(*error);
  // Without "--", the parser took the program for names and options. Report the cause, and not the errors
  // that follow.
  if (starts_program && !has_dashes && line.repeated.size() > 1) {
    for (auto at = arguments.begin(); at != dashes && *at != line.repeated.front(); ++at)
      if (const auto error = flock_option_error({at, dashes}, line); !error.empty()) reject(error);
    reject(fmt::format("{}: '--' is missing before the command; usage: {}", line.command,
                       with_missing_dashes(arguments, line)));
  }
  if (!parsed.error.empty()) reject(parsed.error);
  if (parsed.command->needs == Needs::nothing) return parsed;
  if (const auto error =
          line.text("color") ? value_error(*OptionName("color"), color->where, color->text) : std::nullopt)
    reject(*error);
  if (starts_program && line.program.empty())
    reject(fmt::format("{0}: the command is missing; usage: redlock {0} NAME -- CMD [ARG...]", line.command));
  if (output.quiet && line.count("verbose") > 0) reject("-v and -q cannot be used together");
  return parsed;
}

// Reads the settings that the command needs, and lets it check its arguments. Sets the warnings even if it
// throws.
void prepare_command(const Command& command, const CommandLine& line, Invocation& invocation,
                     Output& output) {
  std::optional<ConfigFile> file;
  Settings settings(line, file);
  if (command.needs >= Needs::settings) {
    std::vector<std::string>& warnings = invocation.warnings;
    warnings = unknown_variables(kOptions, command.name);
    file = or_reject(find_config(line.text("config"), "--config"));
    if (file) warnings.insert(warnings.end(), file->warnings.begin(), file->warnings.end());
    if (auto warning = pasted_name_warning(line)) warnings.push_back(std::move(*warning));
    if (file) invocation.config_file = file->path;
    set_color(output, settings.find("color"));
    check_values(settings);
    reject_ignored_variables(settings, kOptions, line.command);
    const auto log_format = settings.find("log-format");
    invocation.json_log = log_format && log_format->text == "json";
    invocation.verbosity = line.count("verbose");
    invocation.client = client_options(command, line, settings, warnings);
    own_options() = typed_client_options(line);
    if (const auto nodes = settings.find("nodes"))
      output.guessed_server = options::guessed_server(nodes->text);
  }
  invocation.command = &command;
  invocation.action = command.prepare({line, settings, invocation.client});
  reject_empty_values(line);  // last, since a command may have better advice
}

int dispatch(Invocation& invocation, Output& output) {
  const auto* const with_signals = std::get_if<SignalAction>(&invocation.action);
  std::optional<Signals> signals;
  if (with_signals != nullptr) signals.emplace();
  output.verbose = invocation.verbosity > 0;
  set_log(invocation.client, invocation.verbosity, invocation.json_log, output);
  const ClientOptions& client = invocation.client;
  for (const std::string& line : invocation.warnings) output.note(line);
  if (invocation.verbosity > 0 && !invocation.config_file.empty())
    output.note("using configuration file " + printable(invocation.config_file));
  const auto pasted = options::pasted_text_warnings(client.prefix, options::valid_urls(client.nodes));
  for (const std::string& line : pasted) output.note(line + " (-q hides this warning)");
  if ((client.nodes.size() % 2 == 0 && !client.nodes.empty()) || !client.tls.verify) {
    // Any other unusual prefix is probably intentional, so only -v and doctor report it.
    ClientOptions without_prefix = client;
    without_prefix.prefix.clear();
    for (const std::string& line : warnings(without_prefix))
      if (std::ranges::find(pasted, line) == pasted.end()) output.note(line);
  } else if (const auto line = options::password_file_warning(client.password_file.value_or(""))) {
    output.note(*line);
  }
  if (with_signals == nullptr) {
    const int code = std::get<SimpleAction>(invocation.action)(client, output);
    // Commands such as `status` show unreachable nodes in a table, without an error message.
    if (code == number(Exit::no_quorum) && output.doubts_server_type() &&
        invocation.command->needs == Needs::nodes)
      output.note(output.guessed_server);
    return code;
  }
  const int code = (*with_signals)(client, *signals, output);
  // After ^C, die of that signal instead of returning an exit code, so that a shell ends its loop, too.
  const int signal = invocation.command->exits_on_interrupt ? 0 : signals->ended_by();
  if (signal != 0 && signals->typed(signal) && code == kSignalBase + signal) {
    flush_errors();
    signals->die_of(signal);
  }
  return code;
}

}  // namespace

int run_command_line(const std::vector<std::string>& arguments, Output& output) {
  options::program_setting_name = option_for;
  Invocation invocation;
  try {
    const ParseResult parsed = read_command_line(arguments, output);
    if (!parsed.text.empty()) return output.finish(parsed.text);
    prepare_command(*parsed.command, parsed.line, invocation, output);
  } catch (const UsageError& error) {
    for (const std::string& line : invocation.warnings) output.note(line);
    return output.fail(usage(error.what()));
  }
  return dispatch(invocation, output);
}

}  // namespace redlock::cli
