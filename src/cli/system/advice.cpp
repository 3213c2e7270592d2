#include "cli/system/advice.h"

#include <algorithm>
#include <utility>

#include "cli/system/name_text.h"
#include "lock/config/text/visible_text.h"

namespace redlock::cli {

CommandWords& own_options() {
  static CommandWords options;
  return options;
}

std::string advised(const CommandWords& words) {
  std::string text;
  for (const std::string& word : words) (text += text.empty() ? "" : " ") += options::shell_quoted(word);
  return kCommandBegin + text + kCommandEnd;
}

std::string advised_redlock(const CommandWords& arguments, OptionsAt at, const CommandWords& options) {
  CommandWords words{"redlock"};
  words.insert(words.end(), arguments.begin(), arguments.end());
  words.insert(at == OptionsAt::start ? words.begin() + 1 : std::ranges::find(words, "--"), options.begin(),
               options.end());
  return advised(words);
}

std::string mentioned_redlock(const CommandWords& arguments) {
  const std::string command = without_command_marks(advised_redlock(arguments, OptionsAt::end));
  const char quote = own_options().empty() && command.find('\'') == std::string::npos ? '\'' : '`';
  return std::string{kCommandBegin, quote} + command + quote + kCommandEnd;
}

CommandWords about_locks(std::string command, const std::vector<std::string>& names) {
  CommandWords words{std::move(command)};
  if (std::ranges::any_of(names, [](const std::string& name) { return name.starts_with('-'); }))
    words.emplace_back("--");
  for (const std::string& name : names) words.push_back(shown_name(name));
  return words;
}

std::string without_command_marks(std::string_view message) {
  std::string text(message);
  std::erase_if(text, [](char each) { return each == kCommandBegin || each == kCommandEnd; });
  return text;
}

}  // namespace redlock::cli
