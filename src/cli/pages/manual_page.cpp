// Makes the parts of docs/man/redlock.1 that list commands and options. The tables of commands and options
// have plain texts, and this file adds the macros of mdoc(7). The rest of the manual is written by hand.
#include <fmt/format.h>

#include <string>

#include "cli/pages/pages.h"
#include "cli/parse/command.h"
#include "cli/settings/option_text.h"
#include "cli/settings/options_table.h"
#include "cli/system/text.h"

namespace redlock::cli {

namespace {

constexpr std::size_t kSourceWidth = 80;

// Returns the mdoc macro for a word of a text; empty if the word is plain text.
std::string macro_of(std::string_view word, const Option& option) {
  if (word.starts_with("--") && word.size() > 2) return fmt::format(".Fl -{}", word.substr(2));
  if (word.starts_with("-") && word.size() > 1) return fmt::format(".Fl {}", word.substr(1));
  if (word.starts_with("REDLOCK_") || word == "NO_COLOR") return fmt::format(".Ev {}", word);
  if (word.starts_with("SIG")) return fmt::format(".Dv {}", word);
  if (word == option.value || word == "CMD") return fmt::format(".Ar {}", word);
  return {};
}

// Escapes a line of plain text that would otherwise look like a macro.
std::string plain(const std::string& line) {
  return line.starts_with('.') || line.starts_with('\'') ? "\\&" + line : line;
}

// Returns the text as source for mdoc(7), with each macro and each sentence on a line of its own.
std::string sentences(std::string_view text, const Option& option) {
  std::string source;
  std::string line;
  const auto end_line = [&] {
    if (!line.empty()) source += plain(line) + "\n";
    line.clear();
  };
  for (const std::string_view word : split(text, ' ')) {
    if (word.empty()) continue;
    const std::size_t end = word.find_last_not_of(".,;:)") + 1;
    const std::string_view marks = word.substr(end);
    if (std::string macro = macro_of(word.substr(0, end), option); !macro.empty()) {
      end_line();
      for (const char mark : marks) macro += fmt::format(" {}", mark);
      source += macro + "\n";
      continue;
    }
    if (line.size() + 1 + word.size() > kSourceWidth) end_line();
    (line += line.empty() ? "" : " ") += word;
    if (marks.ends_with('.')) end_line();
  }
  end_line();
  return source;
}

std::string item(const Option& option) {
  std::string text = ".It Fl ";
  if (!option.letter.empty()) text += fmt::format("{} , ", option.letter);
  text += fmt::format("-{}", option.name);
  if (!option.value.empty())
    text +=
        fmt::format(fmt::runtime(option.value_is_optional ? " Ns No [= Ns Ar {} ]" : " Ar {}"), option.value);
  if (!option.commands.empty()) text += fmt::format(" No ({})", commas(option.commands));
  text += "\n";
  const std::size_t lines = option.help.find('\n');
  const bool has_lines = lines != std::string_view::npos;
  text += sentences(capitalised(option.help.substr(0, lines)) + (has_lines ? ":" : "."), option);
  if (has_lines) text += fmt::format(".Bd -literal -compact{}\n.Ed\n", option.help.substr(lines));
  text += sentences(option.more, option);
  const auto standard = default_of(option);
  if (option.kind == Kind::text && option.default_value != nullptr)
    text += fmt::format("Default:\n.Dq {} .\n", standard);
  else if (!standard.empty())
    text += sentences(fmt::format("Default: {}.", standard), option);
  return text;
}

std::string synopsis() {
  std::string text;
  for (const Command& command : all_commands()) {
    text += fmt::format(".Nm\n.Op Ar options\n.Cm {}\n", command.name);
    for (const Option& option : kOptions) {
      if (!belongs_to(option, command.name)) continue;
      text += fmt::format(".Op Fl -{}", option.name);
      if (!option.value.empty())
        text += fmt::format(fmt::runtime(option.value_is_optional ? " Ns Op = Ns Ar {}" : " Ar {}"),
                            option.value);
      text += "\n";
    }
    for (const std::string_view word : split(command.arguments, ' ')) {
      if (word == "--")
        text += ".Fl -\n";
      else if (word == "...")
        text += ".Ar ...\n";
      else if (word.starts_with('['))
        text += fmt::format(".Op Ar {}\n", word.substr(1, word.size() - 2));
      else
        text += fmt::format(".Ar {}\n", word);
    }
  }
  return text;
}

std::string options_list(bool of_all_commands) {
  std::string text;
  for (const Option& option : kOptions)
    if (option.commands.empty() == of_all_commands) text += item(option);
  return text;
}

std::string setting_names() {
  std::string text;
  for (const Option& option : kOptions)
    if (option.in_file) text += fmt::format("{}.Li {}", text.empty() ? "" : " ,\n", option.name);
  return text + " .\n";
}

std::string variables() {
  std::string text;
  for (const Option& option : kOptions)
    if (option.variable != nullptr)
      text += fmt::format(".It Ev {}\nEquivalent to\n.Fl -{} .\n", option.variable, option.name);
  return text;
}

}  // namespace

std::string manual_page(const std::string& page) {
  const auto put = [](const std::string& text, std::string_view name, const std::string& content) {
    return with_part(text, fmt::format(".\\\" redlock_pages: begin {}", name), ".\\\" redlock_pages: end",
                     content);
  };
  std::string text = put(page, "synopsis", synopsis());
  text = put(text, "options of all commands", options_list(true));
  text = put(text, "options of single commands", options_list(false));
  text = put(text, "settings", setting_names());
  return put(text, "variables", variables());
}

}  // namespace redlock::cli
