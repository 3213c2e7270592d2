// Makes the part of docs/reference/commands.md that describes each command and its options. The texts are
// those of --help and the man page, and this file adds the Markdown.
#include <fmt/format.h>

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "cli/pages/pages.h"
#include "cli/parse/command.h"
#include "cli/settings/option_text.h"
#include "cli/settings/options_table.h"
#include "cli/system/text.h"

namespace redlock::cli {

namespace {

constexpr std::size_t kMarkdownWidth = 128;

// Whether a word is an option, a path, a variable or a pattern. Markdown could misread some of these.
bool is_code(std::string_view word) {
  return word.starts_with('-') || word.starts_with('+') ||
         word.find_first_of("*?/_[") != std::string_view::npos;
}

// Marks such words, and text in single quotes, as code.
std::string with_code_spans(std::string_view text) {
  std::vector<std::string> words;
  bool quoted = false;
  for (const std::string_view word : split(text, ' ')) {
    const std::size_t end = word.find_last_not_of(".,;:)") + 1;
    std::string marked(word.substr(0, end));
    if (marked.starts_with('\'')) {
      marked.front() = '`';
      quoted = true;
    }
    if (!quoted && is_code(marked)) marked = fmt::format("`{}`", marked);
    if (quoted && marked.ends_with('\'')) {
      marked.back() = '`';
      quoted = false;
    }
    words.push_back(fmt::format("{}{}", marked, word.substr(end)));
  }
  return joined(words, " ");
}

// Breaks the text at spaces, which become `line_break`. lines_of() would never break between backticks.
std::string filled(std::string_view text, std::string_view line_break) {
  std::vector<std::string> lines;
  for (const std::string_view word : split(text, ' ')) {
    if (lines.empty() || lines.back().size() + 1 + word.size() > kMarkdownWidth)
      lines.emplace_back(word);
    else
      lines.back() += fmt::format(" {}", word);
  }
  return joined(lines, line_break);
}

// Converts the paragraphs of a help text. Each run of indented lines becomes a block of code.
std::string markdown_paragraphs(std::string_view help_text) {
  std::string text;
  bool in_block = false;
  for (const std::string_view line : split(help_text, '\n')) {
    const bool indented = line.starts_with("  ");
    if (indented != in_block) text += indented ? "\n```text\n" : "```\n";
    in_block = indented;
    if (indented)
      text += fmt::format("{}\n", line.substr(2));
    else if (!line.empty())
      text += fmt::format("\n{}\n", filled(with_code_spans(line), "\n"));
  }
  if (in_block) text += "```\n";
  return text;
}

std::string markdown_item(const Option& option) {
  const std::string_view phrase = option.help.substr(0, option.help.find('\n'));
  std::string prose = fmt::format("{}.", capitalised(phrase));
  if (!option.more.empty()) prose += fmt::format(" {}", option.more);
  if (!default_of(option).empty()) {
    const bool is_literal = option.default_text.empty();
    prose += fmt::format(" Default: {0}{1}{0}.", is_literal ? "'" : "", default_of(option));
  }
  if (const char* variable = find_option(kOptions, option.name)->variable)
    prose += fmt::format(" Environment: {}.", variable);
  const std::string entry = fmt::format("**`{}`**: {}", usage_of(option), with_code_spans(prose));
  std::string text = fmt::format("- {}\n", filled(entry, "\n  "));
  // The further lines of the help are already indented as far as the list item needs.
  if (phrase.size() < option.help.size())
    text += fmt::format("  ```text{}\n  ```\n", option.help.substr(phrase.size()));
  return text;
}

// Returns the options of `command`, or the global ones if it is empty.
std::string markdown_options(std::string_view command) {
  std::string text;
  for (const Option& option : kOptions)
    if (belongs_to(option, command)) text += markdown_item(option);
  return text.empty() ? text : fmt::format("\n{}", text);
}

std::string markdown_section(const Command& command) {
  const std::string description = command.description.empty()
                                      ? fmt::format("{}.", capitalised(command.summary))
                                      : std::string(command.description);
  return fmt::format("\n## {0}\n`redlock {0} [OPTIONS]{1}{2}`\n{3}{4}{5}", command.name,
                     command.arguments.empty() ? "" : " ", command.arguments,
                     markdown_paragraphs(description), markdown_paragraphs(command.footer),
                     markdown_options(command.name));
}

}  // namespace

std::string commands_page(const std::string& page) {
  std::string text;
  for (const Command& command : all_commands()) text += markdown_section(command);
  text += fmt::format("\n## Global options\n{}\n", markdown_options(""));
  return with_part(page, "<!-- commands: begin -->", "<!-- commands: end -->", text);
}

}  // namespace redlock::cli
