// `redlock completion`: fills the commands and options into one script per shell. The scripts never call the
// CLI, so completion is fast. They do not complete names of locks: that would need a scan of all keys on all
// nodes.
#include <fmt/format.h>

#include <set>
#include <string>
#include <vector>

#include "cli/parse/command.h"
#include "cli/settings/option_text.h"
#include "cli/system/text.h"
#include "redlock/name.h"

namespace redlock::cli {

namespace {

// It does not need the package bash-completion.
constexpr std::string_view kBashScript =
    R"(# redlock(1) completion for bash; made by 'redlock completion bash'
_redlock_files() {
  compopt -o filenames 2>/dev/null
  mapfile -t COMPREPLY < <(compgen -f -- "$1")
}
_redlock() {
  local current=${COMP_WORDS[COMP_CWORD]} previous= command= options= words= i
  COMPREPLY=()
  for ((i = 1; i < COMP_CWORD; i++)); do
    case ${COMP_WORDS[i]} in
    --)
      [[ $command == run ]] || return
      if ((i + 1 == COMP_CWORD)); then
        mapfile -t COMPREPLY < <(compgen -c -- "$current")
      else
        _redlock_files "$current"
      fi
      return
      ;;
    @VALUED@) ((i++)) ;;
    -*) ;;
    *) [[ -n $command ]] || command=${COMP_WORDS[i]} ;;
    esac
  done
  previous=${COMP_WORDS[COMP_CWORD - 1]}
  case $previous in
@VALUES@  esac
  options="@GLOBAL@"
  case $command in
    '') words="@COMMANDS@" ;;
@OPTIONS@  esac
  if [[ $current == -* ]]; then words=$options; fi
  mapfile -t COMPREPLY < <(compgen -W "$words" -- "$current")
}
complete -F _redlock redlock
)";

constexpr std::string_view kZshScript = R"(#compdef redlock
# redlock(1) completion for zsh; made by 'redlock completion zsh'
_redlock() {
  local current=${words[CURRENT]} previous=${words[CURRENT-1]} command= options= choice= word
  local -i i=2
  while ((i < CURRENT)); do
    case ${words[i]} in
    --)
      [[ $command == run ]] || return
      shift i words
      ((CURRENT -= i))
      _normal
      return
      ;;
    @VALUED@) ((i++)) ;;
    -*) ;;
    *) [[ -n $command ]] || command=${words[i]} ;;
    esac
    ((i++))
  done
  case $previous in
@VALUES@  esac
  options="@GLOBAL@"
  case $command in
    '') choice="@COMMANDS@" ;;
@OPTIONS@  esac
  if [[ $current == -* ]]; then choice=$options; fi
  compadd -- ${=choice}
}
if [[ $funcstack[1] == _redlock ]]; then _redlock "$@"; else compdef _redlock redlock; fi
)";

bool needs_value(const Option& option) {
  return option.kind != Kind::flag && !option.value_is_optional;
}

// Returns all names of the options, with their dashes.
std::vector<std::string> dashed_names(const std::vector<const Option*>& options) {
  std::vector<std::string> names;
  for (const Option* option : options) {
    if (!option->letter.empty()) names.push_back(fmt::format("-{}", option->letter));
    names.push_back(fmt::format("--{}", option->name));
  }
  return names;
}

// Returns the options that need a value, each one once. Options with the same name mean the same for every
// command.
std::vector<const Option*> options_with_values() {
  std::vector<std::string> commands = command_names();
  commands.insert(commands.begin(), "");
  std::vector<const Option*> options;
  std::set<std::string_view> known;
  for (const std::string& command : commands)
    for (const Option* option : options_of(command))
      if (needs_value(*option) && known.insert(option->name).second) options.push_back(option);
  return options;
}

// Completes the script for bash or zsh, which share the syntax of `case`. `files` is the shell code that
// offers file names. `choices` is the code that offers fixed values, in place of its {}. `variable` gets a
// command's arguments.
std::string fill_script(std::string_view script, std::string_view files, std::string_view choices,
                        std::string_view variable) {
  const auto with_values = options_with_values();
  std::string value_cases;
  for (const Option* option : with_values) {
    const std::string code = option->kind == Kind::path ? std::string(files)
                             : option->choices.empty()  ? ""
                                                        : fmt::format(fmt::runtime(choices), option->choices);
    value_cases += fmt::format("    {}) {}return ;;\n", joined(dashed_names({option}), "|"), code);
  }
  std::string command_cases;
  for (const Command& command : all_commands())
    command_cases += fmt::format("    {}) options+=\" {}\" {}=\"{}\" ;;\n", command.name,
                                 joined(dashed_names(options_of(command.name)), " "), variable,
                                 command.choices != nullptr ? command.choices() : "");
  std::string text(script);
  const auto put = [&text](std::string_view name, const std::string& value) {
    text.replace(text.find(name), name.size(), value);
  };
  put("@VALUED@", joined(dashed_names(with_values), "|"));
  put("@VALUES@", value_cases);
  put("@GLOBAL@", joined(dashed_names(options_of("")), " "));
  put("@COMMANDS@", joined(command_names(), " "));
  put("@OPTIONS@", command_cases);
  return text;
}

std::string fish_options(std::string_view command, const std::string& condition) {
  std::string text;
  for (const Option* option : options_of(command)) {
    text += "complete -c redlock" + condition;
    for (const std::string& name : dashed_names({option}))
      text += name.starts_with("--") ? " -l " + name.substr(2) : " -s " + name.substr(1);
    if (needs_value(*option)) text += option->kind == Kind::path ? " -r -F" : " -x";
    text += option->choices.empty() ? "\n" : fmt::format(" -a '{}'\n", option->choices);
  }
  return text;
}

std::string fish_script() {
  std::string text = "# redlock(1) completion for fish; made by 'redlock completion fish'\n";
  text += "complete -c redlock -f\n";
  text += fmt::format("complete -c redlock -n 'not __fish_seen_subcommand_from {0}' -a '{0}'\n",
                      joined(command_names(), " "));
  text += fish_options("", "");
  for (const Command& command : all_commands()) {
    const std::string condition = fmt::format(" -n '__fish_seen_subcommand_from {}'", command.name);
    text += fish_options(command.name, condition);
    if (command.choices != nullptr)
      text += fmt::format("complete -c redlock{} -a '{}'\n", condition, command.choices());
  }
  // After "--", let fish complete the command that `run` starts.
  text +=
      "complete -c redlock -n '__fish_seen_subcommand_from run; and contains -- -- (commandline -opc)' -F -a "
      "'(__fish_complete_subcommand --fcs-skip=(contains -i -- -- (commandline -opc)))'\n";
  return text;
}

Action prepare_completion(const Input& input) {
  const std::string& shell = input.line.arguments.at("SHELL");
  if (shell == "bash")
    return print_action(fill_script(kBashScript, R"(_redlock_files "$current"; )",
                                    R"(mapfile -t COMPREPLY < <(compgen -W "{}" -- "$current"); )", "words"));
  if (shell == "zsh") return print_action(fill_script(kZshScript, "_files; ", "compadd -- {}; ", "choice"));
  if (shell == "fish") return print_action(fish_script());
  reject(fmt::format("completion: unsupported shell '{}'; expected bash, zsh or fish", printable(shell)));
}

}  // namespace

extern const Command kCompletionCommand{
    .name = "completion",
    .task = Task::setup,
    .arguments = "SHELL",
    .summary = "print a completion script for bash, zsh or fish",
    .description =
        "Prints a shell completion script for redlock's commands and options. SHELL must be bash, zsh or "
        "fish."
        "\n\n  source <(redlock completion bash)     # in ~/.bashrc"
        "\n  source <(redlock completion zsh)      # in ~/.zshrc, after compinit"
        "\n  redlock completion fish > ~/.config/fish/completions/redlock.fish",
    .prepare = prepare_completion,
    .needs = Needs::options,
    .choices = [] { return std::string("bash zsh fish"); }};

}  // namespace redlock::cli
