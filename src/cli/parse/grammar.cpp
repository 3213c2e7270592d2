// The only file that includes CLI11, which takes long to compile. CLI11 stores every value as text, and the
// commands convert it later. It could convert values, too, but its errors would not say what to write
// instead.
#include "cli/parse/grammar.h"

#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <algorithm>

#include "cli/parse/help.h"
#include "cli/parse/typed_options.h"
#include "cli/settings/option_text.h"
#include "cli/settings/settings.h"
#include "cli/system/advice.h"
#include "cli/system/text.h"
#include "lock/config/redis_string.h"
#include "lock/config/text/url_parts.h"
#include "redlock/name.h"
#include "redlock/version.h"

namespace redlock::cli {

namespace {

// CLI11 gives some arguments a meaning of its own. A NUL at the end prevents that, and cannot be part of a
// real argument. It is removed from whatever CLI11 stores, so the argument may turn out to be an option, a
// value or an operand.
constexpr char kEscape = '\0';

std::string unescaped(std::string text) {
  std::erase(text, kEscape);
  return text;
}

// CLI11 reads "--name=" and "--name={}" like "--name": it would switch a flag on, or take the next argument
// as the value. It also drops "++", which ends a subcommand.
bool needs_escape(std::string_view argument) {
  return argument == "++" ||
         (argument.starts_with("--") && (argument.ends_with('=') || argument.ends_with("={}")));
}

// Returns the names of an option in the form that CLI11 reads: "-v,--verbose".
std::string spellings(const Option& option) {
  return fmt::format("{}--{}", option.letter.empty() ? "" : fmt::format("-{},", option.letter), option.name);
}

void add_option(CLI::App& sub, const Option& option, CommandLine& line) {
  if (option.name == "help") return;  // CLI11 adds it to every command
  if (option.name == "version") {
    sub.set_version_flag("--version", REDLOCK_VERSION);
    return;
  }
  ParsedOptions::Value& value = line[option];
  if (option.kind == Kind::flag) {
    sub.add_flag(spellings(option))->each([&value](const std::string& text) {
      value.text = unescaped(text);
      value.set = options::lower(*value.text) == "true";
      value.count = value.set ? value.count + 1 : 0;
    });
    return;
  }
  // If an option is given several times, the last value counts. So a script can write its own options first,
  // and then those of its user, which override them.
  CLI::Option* added = option.repeatable
                           ? sub.add_option(spellings(option), value.texts)->expected(1)->take_all()
                           : sub.add_option(spellings(option), value.text)
                                 ->multi_option_policy(CLI::MultiOptionPolicy::TakeLast);
  added->transform(unescaped);
  if (option.value_is_optional) added->expected(0, 1);
}

void add_arguments(CLI::App& sub, const Command& command, CommandLine& line) {
  const auto terms = split(command.arguments.substr(0, command.arguments.find(" -- ")), ' ');
  for (std::size_t i = 0; i < terms.size() && terms[i] != "..."; ++i) {
    const bool optional = terms[i].starts_with('[');
    const bool repeats = command.counts_arguments || (i + 1 < terms.size() && terms[i + 1] == "...");
    const std::string_view term = terms[i].substr(optional ? 1 : 0);
    // Since version 2.4, CLI11 refuses a colon in a name.
    const std::string name(term.substr(0, term.find_first_of("[]:")));
    (repeats ? sub.add_option(name, line.repeated) : sub.add_option(name, line.arguments[name]))
        ->required(!optional)
        ->transform(unescaped);
  }
}

// Returns "run, acquire, ... or help".
std::string command_alternatives() {
  auto names = command_names();
  names.pop_back();
  return fmt::format("{} or {}", joined(names, ", "), all_commands().back().name);
}

// Returns the long options that a command takes, with their dashes.
std::vector<std::string> long_options(const CLI::App& app, const std::string& command) {
  std::vector<std::string> names;
  const auto add = [&](const CLI::App& from) {
    for (const CLI::Option* each : from.get_options())
      for (const std::string& name : each->get_lnames()) names.push_back("--" + name);
  };
  add(app);
  if (!command.empty()) add(*app.get_subcommand(command));
  return names;
}

// Adds our equivalent of an argument for flock(1), such as -xn, -w5 or --timeout. `next` may be its value.
void add_flock_equivalent(CommandWords& ours, std::string argument, const std::string& next) {
  const std::string name = argument.substr(0, argument.find('='));
  if (name == "--nonblock" || name == "--nonblocking" || name == "--nb") argument = "-n";
  if (name == "--timeout") argument.replace(0, name.size() + 1, "-w");
  if (!argument.starts_with('-')) return;
  const auto end = std::min(argument.find_first_not_of("xens", 1), argument.size());
  if (argument.find('s') < end) ours.emplace_back("--shared");
  if (argument.find('n') < end) ours.emplace_back("--try");
  const std::string value = end + 1 < argument.size() ? argument.substr(end + 1) : next;
  const bool is_number = !value.empty() && value.find_first_not_of("0123456789.") == std::string::npos;
  const std::string seconds = (value.starts_with('.') ? "0" : "") + value + "s";
  if (argument[end] == 'w') ours.insert(ours.end(), {"--wait", is_number ? seconds : "DURATION"});
  if (argument[end] == 'E') ours.insert(ours.end(), {"--conflict-exit-code", is_number ? value : "N"});
}

// `name` is that of the command; empty if there is none.
std::string describe(const CLI::App& app, const std::string& name, const CLI::ParseError& error,
                     const std::vector<std::string>& arguments, const CommandLine& line) {
  const std::string hint =
      "see " + mentioned_redlock(name.empty() ? CommandWords{"--help"} : CommandWords{name, "--help"});
  auto extra = app.remaining(true);
  std::ranges::transform(extra, extra.begin(), unescaped);
  const std::string what = error.what();
  if (!extra.empty() && extra.front().size() > 1 && extra.front().front() == '-') {
    const std::string option = extra.front().substr(0, extra.front().find('='));
    if (name.empty() || name == "run" || name == "acquire")
      if (auto advice =
              flock_option_error({std::ranges::find(arguments, extra.front()), arguments.end()}, line);
          !advice.empty())
        return advice;
    if (option == "--strict-ttl")
      return "--strict-ttl was removed; drop it, since max_ttl now limits every lock";
    if (option == "--long-locks") return "--long-locks was removed; drop it, since it had no effect";
    const auto meant = nearest(option, long_options(app, name));
    if (meant == option)
      return fmt::format("{0} must come after the command: redlock {1} {0} ...", option,
                         name.empty() ? "COMMAND" : name);
    return meant ? fmt::format("unknown option '{}'; did you mean {}?", printable(option), *meant)
                 : fmt::format("unknown option '{}'; {}", printable(extra.front()), hint);
  }
  if (!extra.empty() && options::is_redis_string(extra.front()))
    return "unexpected connection string; pass the whole list to --nodes as a single argument, with double "
           "quotes around each connection string: '\"a,...\" "
           "\"b,...\"'";
  if (!extra.empty() && name.empty()) return unknown_command(extra.front());
  if (!extra.empty())
    return fmt::format("{}: unexpected argument '{}'; {}", name, printable(extra.front()), hint);
  if (name.empty() && error.get_name() == "RequiredError")
    return fmt::format("missing command: expected {}; {}", command_alternatives(), hint);
  if (error.get_name() == "RequiredError")
    return fmt::format("{}: {} is missing; {}", name, what.substr(0, what.find(' ')), hint);
  if (error.get_name() == "ArgumentMismatch")
    return fmt::format("{}: the value is missing; {}", what.substr(0, what.find(':')), hint);
  return fmt::format("{}; {}", printable(what.substr(0, what.find('\n'))), hint);
}

// Returns an error for a flag with a value other than true or false, or an empty text.
std::string flag_error(const CommandLine& line) {
  for (const std::string_view owner : {std::string_view(line.command), std::string_view()})
    for (const Option* option : options_of(owner))
      if (const auto text = line.text(*option); text && option->kind == Kind::flag)
        if (auto error = value_error(*option, fmt::format("--{}", option->name), *text)) return *error;
  return {};
}

ParseResult parse_once(std::vector<std::string> arguments) {
  for (std::string& argument : arguments)
    if (needs_escape(argument)) argument += kEscape;
  ParseResult result;
  CLI::App app;
  app.require_subcommand(1);
  for (const Command& command : all_commands()) {
    CLI::App& sub = *app.add_subcommand(std::string(command.name))->fallthrough();
    for (const Option* option : options_of(command.name)) add_option(sub, *option, result.line);
    add_arguments(sub, command, result.line);
  }
  for (const Option* option : options_of("")) add_option(app, *option, result.line);
  const auto name = [&app] {
    return app.get_subcommands().empty() ? std::string() : app.get_subcommands().front()->get_name();
  };
  try {
    app.parse(std::vector(arguments.rbegin(), arguments.rend()));  // CLI11 reads a vector from its end
  } catch (const CLI::CallForHelp&) {
    result.text = help(name());
  } catch (const CLI::CallForVersion&) {
    result.text = "redlock " REDLOCK_VERSION "\n";
  } catch (const CLI::ParseError& error) {
    result.error = describe(app, name(), error, arguments, result.line);
  }
  result.line.command = name();
  result.command = find_command(result.line.command);
  if (result.error.empty()) result.error = flag_error(result.line);
  return result;
}

// Among repeated arguments, CLI11 reads "[a,b]" as the two values a and b, unless it is escaped. `run` is
// documented to lock a and b then, and would otherwise not exclude a client of 0.8 with the same arguments.
ParseResult parse_without_program(const std::vector<std::string>& arguments) {
  ParseResult result = parse_once(arguments);
  if (result.command == nullptr || !result.command->takes_listed_names) return result;
  std::vector<std::string> marked = arguments;
  for (std::string& argument : marked)
    if (argument.starts_with('[') && argument.ends_with(']')) argument += kEscape;
  if (marked == arguments) return result;
  ParseResult whole = parse_once(marked);
  result.line.repeated = std::move(whole.line.repeated);
  if (whole.error.empty()) result.error.clear();  // "[]" has counted as no argument
  return result;
}

}  // namespace

// What follows the first "--" is a program to start, if the command takes one. For other commands it is
// names, which may begin with a dash.
ParseResult parse_arguments(const std::vector<std::string>& arguments) {
  const auto dashes = std::ranges::find(arguments, "--");
  ParseResult before = parse_without_program({arguments.begin(), dashes});
  if (dashes == arguments.end()) return before;
  if (before.starts_program()) {
    before.line.program.assign(dashes + 1, arguments.end());
    return before;
  }
  ParseResult whole = parse_without_program(arguments);
  // In `--prefix -- run NAME`, the "--" cannot be both a value and the start of the program.
  return whole.starts_program() && whole.text.empty() ? std::move(before) : std::move(whole);
}

std::string flock_option_error(std::span<const std::string> arguments, const CommandLine& line) {
  CommandWords words{"redlock", "run"};
  for (std::size_t i = 0; i < arguments.size() && arguments[i] != "--"; ++i) {
    const std::string next = i + 1 < arguments.size() ? arguments[i + 1] : "";
    if (!arguments[i].starts_with('-') && !next.starts_with('-')) break;  // later options are the program's
    add_flock_equivalent(words, arguments[i], next);
    if (words.size() == 2 && !options::has_term("-x -e --exclusive", arguments[i])) return {};
  }
  if (words.size() == 2) return {};
  add_typed_options(words, "run", line);
  words.insert(words.end(), {"NAME", "--", "CMD"});
  return fmt::format("unknown option '{}'; the equivalent of flock's options is: {}",
                     printable(arguments[0].substr(0, arguments[0].find('='))), advised(words));
}

std::string unknown_command(const std::string& name) {
  // The commands of etcdctl and Consul.
  if (name == "lock")
    return "unknown command 'lock'; to hold a lock while a command runs, use: " +
           advised({"redlock", "run", "NAME", "--", "CMD"});
  if (name == "elect") return "unknown command 'elect'; use 'redlock run --campaign' and 'redlock leader'";
  if (const auto meant = nearest(name, command_names()))
    return fmt::format("unknown command '{}'; did you mean '{}'?", printable(name), *meant);
  return fmt::format("unknown command '{}'; expected {}", printable(name), command_alternatives());
}

}  // namespace redlock::cli
