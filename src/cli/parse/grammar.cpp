// Builds the parser of the command line. The parser, CLI11, stores every value as text, and the program converts it
// later. CLI11 could convert values, too, but its errors would not say what to write instead. CLI11 also stores a text
// about the type of each value. Here this text is FILE or a list of the valid words, and the shell completions offer
// files or these words.
#include "cli/parse/grammar.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "cli/settings/commands_table.h"
#include "cli/settings/option_text.h"
#include "cli/system/suggest.h"
#include "lock/config/redis_string.h"
#include "redlock/name.h"
#include "redlock/version.h"

namespace redlock::cli {

namespace {

// Returns the names of an option in the form that CLI11 reads: "-v,--verbose".
std::string spellings(const Option& option) {
  std::string text = option.letter.empty() ? "" : fmt::format("-{},", option.letter);
  text += fmt::format("--{}", option.name);
  return option.other_name.empty() ? text : text + fmt::format(",--{}", option.other_name);
}

}  // namespace

Grammar::Grammar() {
  app.require_subcommand(1);
  for (const CommandText& command : kCommands) {
    CLI::App* sub = app.add_subcommand(std::string(command.name))->fallthrough();
    for (const Option& option : kOptions)
      if (belongs_to(option, command.name)) add_option(*sub, option);
  }
  // Add the options with a value before the flags. The shell completions offer options in this order, as
  // those of version 0.1.0 do.
  for (const bool flags : {false, true})
    for (const Option& option : kOptions)
      if (option.commands.empty() && (option.kind == Kind::flag) == flags) add_option(app, option);
  add_arguments();
}

void Grammar::add_option(CLI::App& sub, const Option& option) {
  if (option.name == "help") return;  // CLI11 adds it to every command
  if (option.name == "version") {
    sub.set_version_flag("--version", REDLOCK_VERSION);
    return;
  }
  ParsedOptions::Value& value = raw.options[option];
  if (option.kind == Kind::flag) {
    if (option.repeatable)
      sub.add_flag(spellings(option), value.count);
    else
      sub.add_flag(spellings(option), value.set)->group(option.hidden ? "" : "Options");
    return;
  }
  // If an option is given several times, the last value counts. So a script can write its own options first,
  // and then those of its user, which override them.
  CLI::Option* added = option.repeatable
                           ? sub.add_option(spellings(option), value.texts)->expected(1)->take_all()
                           : sub.add_option(spellings(option), value.text)
                                 ->multi_option_policy(CLI::MultiOptionPolicy::TakeLast);
  if (option.value_is_optional) added->expected(0, 1);
  std::string choices(option.choices);
  std::replace(choices.begin(), choices.end(), ' ', '|');
  added->type_name(option.kind == Kind::path ? "FILE" : choices);
}

void Grammar::add_arguments() {
  const auto command = [this](const char* name) { return app.get_subcommand(name); };
  for (const char* name : {"acquire", "extend", "release", "break"})
    command(name)->add_option("NAME", raw.name)->required();
  for (const char* name : {"list", "top"}) command(name)->add_option("PATTERN", raw.name);
  for (const char* name : {"extend", "release"}) command(name)->add_option("TOKEN", raw.token)->required();
  for (const char* name : {"run", "inspect"}) command(name)->add_option("NAME", raw.names)->required();
  command("probe")->add_option("NODE", raw.name)->required();
  command("health")->add_option("ADDRESS:PORT", raw.name)->required();
  command("replace")->add_option("OLD", raw.old_node)->required();
  command("replace")->add_option("NEW", raw.new_node)->required();
  command("completion")->add_option("SHELL", raw.shell)->required()->type_name("bash|zsh|fish");
  std::string topics;
  for (const std::string& name : commands()) topics += name + "|";
  command("help")->add_option("COMMAND", raw.names)->type_name(topics + "options|exit-codes");
}

void Grammar::parse(std::vector<std::string> words) {
  std::reverse(words.begin(), words.end());  // CLI11 reads a vector from its end
  app.parse(std::move(words));
  raw.command = command();
}

std::string Grammar::command() const {
  const auto parsed = app.get_subcommands();
  return parsed.empty() ? std::string() : parsed.front()->get_name();
}

std::vector<std::string> Grammar::commands() const {
  std::vector<std::string> names;
  for (const CLI::App* each : app.get_subcommands([](const CLI::App*) { return true; }))
    names.push_back(each->get_name());
  return names;
}

std::string Grammar::all_commands() const {
  const auto names = commands();
  std::string text;
  for (std::size_t i = 0; i < names.size(); ++i)
    text += (i == 0 ? "" : i + 1 == names.size() ? " or " : ", ") + names[i];
  return text;
}

std::string Grammar::unknown_command(const std::string& name) const {
  if (const auto meant = nearest(name, commands()))
    return fmt::format("unknown command '{}'; did you mean '{}'?", printable(name), *meant);
  return fmt::format("unknown command '{}'; expected {}", printable(name), all_commands());
}

std::vector<std::string> Grammar::options_of(const std::string& command) const {
  std::vector<std::string> names;
  const auto add = [&](const CLI::App& from) {
    for (const CLI::Option* each : from.get_options())
      for (const std::string& name : each->get_lnames()) names.push_back("--" + name);
  };
  add(app);
  if (!command.empty()) add(*app.get_subcommand(command));
  return names;
}

std::string Grammar::describe(const CLI::ParseError& error) const {
  const std::string name = command();
  const std::string hint =
      name.empty() ? "see 'redlock --help'" : fmt::format("see 'redlock {} --help'", name);
  const auto extra = app.remaining(true);
  const std::string what = error.what();
  if (!extra.empty() && extra.front().size() > 1 && extra.front().front() == '-') {
    const std::string option = extra.front().substr(0, extra.front().find('='));
    const auto meant = nearest(option, options_of(name));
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
    return fmt::format("missing command: expected {}; see 'redlock --help'", all_commands());
  if (error.get_name() == "RequiredError")
    return fmt::format("{}: {} is missing; {}", name, what.substr(0, what.find(' ')), hint);
  if (error.get_name() == "ArgumentMismatch")
    return fmt::format("{}: the value is missing; {}", what.substr(0, what.find(':')), hint);
  return fmt::format("{}; {}", printable(what.substr(0, what.find('\n'))), hint);
}

}  // namespace redlock::cli
