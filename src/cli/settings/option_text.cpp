#include "cli/settings/option_text.h"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <utility>

#include "cli/display/table.h"
#include "cli/settings/options_table.h"
#include "cli/system/text.h"

namespace redlock::cli {

namespace {

constexpr std::size_t kHelpWidth = 80;

// Returns the option's help, followed by its default and its environment variable in brackets.
std::string phrase(const Option& option) {
  std::string notes;
  if (const auto standard = default_of(option); !standard.empty())
    notes = fmt::format("default: {}", standard);
  if (const char* variable = find_option(kOptions, option.name)->variable)
    notes += fmt::format("{}{}", notes.empty() ? "" : "; ", variable);
  if (notes.empty()) return std::string(option.help);
  // Put the brackets at the end of the first line: the lines below it are a list, and are not wrapped.
  const std::size_t end = std::min(option.help.find('\n'), option.help.size());
  const bool colon = end < option.help.size();
  return fmt::format("{} ({}){}{}", option.help.substr(0, end), notes, colon ? ":" : "",
                     option.help.substr(end));
}

}  // namespace

std::string usage_of(const Option& option) {
  std::string text = option.letter.empty() ? "" : fmt::format("-{}, ", option.letter);
  text += fmt::format("--{}", option.name);
  if (option.value.empty()) return text;
  return text + fmt::format(fmt::runtime(option.value_is_optional ? "[={}]" : " {}"), option.value);
}

std::string_view default_of(const Option& option) {
  if (!option.default_text.empty()) return option.default_text;
  const bool shown = option.default_value != nullptr && option.kind != Kind::flag;
  return shown ? option.default_value : std::string_view();
}

std::string commas(std::string_view list) {
  return joined(split(list, ' '), ", ");
}

std::string capitalised(std::string_view text) {
  std::string sentence(text);
  if (!sentence.empty()) sentence[0] = static_cast<char>(std::toupper(sentence[0]));
  return sentence;
}

bool belongs_to(const Option& option, std::string_view command) {
  if (command.empty() || option.commands.empty()) return command.empty() && option.commands.empty();
  return std::ranges::count(split(option.commands, ' '), command) > 0;
}

std::vector<const Option*> options_of(std::string_view command) {
  std::vector<const Option*> options;
  for (const Option& option : kOptions)
    if (belongs_to(option, command)) options.push_back(&option);
  return options;
}

std::vector<std::string> lines_of(std::string_view text, std::size_t width) {
  std::vector<std::string> lines;
  for (const std::string_view line : split(text, '\n')) {
    if (line.empty() || line.starts_with(' ')) {
      lines.emplace_back(line);
      continue;
    }
    for (std::string& part : wrapped(line, width)) lines.push_back(std::move(part));
  }
  return lines;
}

std::string options_help(std::string_view command) {
  std::size_t column = 0;
  for (const Option& option : kOptions)
    if (belongs_to(option, command)) column = std::max(column, usage_of(option).size() + 4);
  column = std::min<std::size_t>(column, 24);
  std::string text;
  for (const Option& option : kOptions) {
    if (!belongs_to(option, command)) continue;
    std::string line = "  " + usage_of(option);
    if (line.size() + 2 > column) {  // too long for its column, so its text begins on the next line
      text += line + "\n";
      line.clear();
    }
    for (const std::string& part : lines_of(phrase(option), kHelpWidth - column)) {
      text += fmt::format("{:<{}}{}\n", line, column, part);
      line.clear();
    }
  }
  return text;
}

}  // namespace redlock::cli
