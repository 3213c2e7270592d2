#include "cli/parse/typed_options.h"

#include <unistd.h>

#include <algorithm>

#include "cli/parse/grammar.h"
#include "cli/password/password_command.h"
#include "cli/settings/option_text.h"
#include "cli/settings/settings.h"
#include "lock/config/text/visible_text.h"

namespace redlock::cli {

namespace {

void add_typed_option(CommandWords& words, const Option& option, const CommandLine& line) {
  const auto value = line.text(option);
  if (!value) return;
  const std::string name = "--" + std::string(option.name);
  // The arguments of a password command may be secrets.
  const bool is_secret =
      option.name == "password-command" ? shown_command(*value) != *value : has_password(*value);
  if (option.kind == Kind::flag)
    words.push_back(line.has(option) ? name : name + "=false");
  else if (is_secret)
    words.insert(words.end(), {name, std::string(kOmitted)});
  else if (value->starts_with('-'))
    words.push_back(name + '=' + *value);
  else
    words.insert(words.end(), {name, *value});
}

// Whether only a shell can run `word`.
bool is_shell_line(const std::string& word) {
  return !word.empty() && options::shell_quoted(word) != word && ::access(word.c_str(), F_OK) != 0;
}

}  // namespace

CommandWords typed_client_options(const CommandLine& line) {
  CommandWords words;
  for (const Option& option : kOptions) {
    const bool configures_client =
        option.field.starts_with("ClientOptions") || option.name == "config" || option.name == "user";
    if (option.commands.empty() && configures_client) add_typed_option(words, option, line);
  }
  return words;
}

void add_typed_options(CommandWords& words, std::string_view command, const CommandLine& line) {
  for (const Option* option : options_of(command)) add_typed_option(words, *option, line);
}

std::string with_missing_dashes(const std::vector<std::string>& arguments, const CommandLine& line) {
  const std::string& program = line.repeated[1];
  const auto after = [&](auto from, const std::string& word) {
    const auto found = std::find(from, arguments.end(), word);
    return found == arguments.end() ? found : found + 1;
  };
  const auto rest = after(after(after(arguments.begin(), line.command), line.repeated[0]), program);
  // Later options belong to the program. They are not repeated, since they may be secrets.
  std::vector<std::string> ours(arguments.begin(), rest - 1);
  const bool is_flock_command = ours.back() == "-c" || ours.back() == "--command";
  if (is_flock_command) ours.pop_back();
  const CommandLine typed = parse_arguments(ours).line;

  CommandWords words{line.command};
  add_typed_options(words, line.command, typed);
  words.insert(words.end(), {"NAME", "--"});
  if (is_flock_command || (rest == arguments.end() && is_shell_line(program)))
    words.insert(words.end(), {"sh", "-c"});
  words.emplace_back(has_password(program) ? kOmitted : program);
  if (rest != arguments.end()) words.emplace_back(kOmitted);
  return advised_redlock(words, OptionsAt::start, typed_client_options(typed));
}

}  // namespace redlock::cli
