// An option never changes the operands of a command line, whatever its spelling and its value.
#include "cli/parse/grammar.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <gtest/gtest.h>

#include "cli/settings/option_text.h"
#include "cli/system/text.h"
#include "tests/support/substrings.h"

namespace redlock::cli {
namespace {

using Argv = std::vector<std::string>;

Argv concatenated(std::initializer_list<Argv> parts) {
  Argv all;
  for (const Argv& part : parts) all.insert(all.end(), part.begin(), part.end());
  return all;
}

// Returns the command with one operand for each that it takes, and two for one that can be repeated.
Argv sample_line(const Command& command) {
  Argv line{std::string(command.name)};
  for (const auto term : split(command.arguments.substr(0, command.arguments.find(" -- ")), ' '))
    if (!term.empty()) line.push_back(fmt::format("stock:{}", line.size()));
  if (command.counts_arguments && line.size() == 2) line.emplace_back("stock:2");
  return line;
}

Argv sample_program(const Command& command) {
  return command.starts_program() ? Argv{"--", "echo", "--note=", "--", "++", ""} : Argv{};
}

std::vector<Argv> spellings_with(const Option& option, const std::string& value) {
  std::vector<Argv> all;
  const bool is_flag = option.kind == Kind::flag;
  all.push_back({fmt::format("--{}={}", option.name, value)});
  if (!is_flag) all.push_back({fmt::format("--{}", option.name), value});
  if (value.empty() && (is_flag || option.value_is_optional))
    all.push_back({fmt::format("--{}", option.name)});
  if (option.letter.empty()) return all;
  if (is_flag && value.empty()) all.push_back({fmt::format("-{}", option.letter)});
  if (!is_flag && !value.empty()) all.push_back({fmt::format("-{}{}", option.letter, value)});
  if (!is_flag) all.push_back({fmt::format("-{}", option.letter), value});
  return all;
}

// Tries the option right after the command. With an empty value, also tries it after each operand, and before
// the command if it is global.
void expect_same_operands(const ParseResult& expected, const Option& option, const std::string& value) {
  const Command& command = *expected.command;
  const Argv plain = sample_line(command);
  const bool requires_value = option.kind != Kind::flag && !option.value_is_optional;
  const std::ptrdiff_t first = value.empty() && option.commands.empty() ? 0 : 1;
  const std::ptrdiff_t last = value.empty() ? std::ssize(plain) : 1;
  for (const Argv& spelling : spellings_with(option, value))
    for (std::ptrdiff_t position = first; position <= last; ++position) {
      const auto at = plain.begin() + position;
      const Argv line =
          concatenated({{plain.begin(), at}, spelling, {at, plain.end()}, sample_program(command)});
      SCOPED_TRACE(fmt::format("'{}'", fmt::join(line, "' '")));
      const ParseResult parsed = parse_arguments(line);
      const bool may_refuse =
          requires_value ? spelling.back() == "--" && command.starts_program()
                         : !value.empty() || (option.kind == Kind::flag && spelling.back().ends_with('='));
      if (may_refuse && !parsed.error.empty()) continue;
      if (!parsed.text.empty() && !requires_value) continue;  // --help and --version
      ASSERT_EQ(parsed.error, "");
      ASSERT_EQ(parsed.command, &command);
      ASSERT_EQ(parsed.line.arguments, expected.line.arguments);
      ASSERT_EQ(parsed.line.repeated, expected.line.repeated);
      ASSERT_EQ(parsed.line.program, expected.line.program);
      if (!requires_value) continue;
      const Argv stored = option.repeatable ? parsed.line.texts(option)
                                            : Argv{parsed.line.text(option).value_or("not given")};
      ASSERT_EQ(stored, Argv{value});
    }
}

TEST(Grammar, NoOptionChangesTheOperands) {
  for (const Command& command : all_commands()) {
    const ParseResult expected =
        parse_arguments(concatenated({sample_line(command), sample_program(command)}));
    ASSERT_EQ(expected.error, "");
    for (const std::string_view owner : {command.name, std::string_view()})
      for (const Option* option : options_of(owner))
        for (const char* value : {"", "-x", "--", "--prefix="})
          expect_same_operands(expected, *option, value);
  }
}

TEST(Grammar, EveryFlagTakesItsLastValueAndOnlyTrueOrFalse) {
  for (const Command& command : all_commands())
    for (const std::string_view owner : {command.name, std::string_view()})
      for (const Option* option : options_of(owner)) {
        if (option->kind != Kind::flag || option->name == "help" || option->name == "version") continue;
        const std::string flag = fmt::format("--{}", option->name);
        SCOPED_TRACE(fmt::format("{} {}", command.name, flag));
        const auto parse = [&](const Argv& flags) {
          return parse_arguments(concatenated({sample_line(command), flags, sample_program(command)}));
        };
        EXPECT_TRUE(parse({flag + "=false", flag + "=True"}).line.has(*option));
        EXPECT_FALSE(parse({flag, flag, flag + "=false"}).line.has(*option));
        for (const char* value : {"=", "={}", "=2"})
          EXPECT_THAT(parse({flag + value}).error, HasSubstr(flag));
      }
}

TEST(Grammar, TheDashesBeforeAProgramAreNoValue) {
  EXPECT_THAT(parse_arguments({"--prefix", "--", "run", "a"}).error, HasSubstr("--prefix"));
  EXPECT_EQ(parse_arguments({"--prefix", "--", "acquire", "a"}).line.text("prefix"), "--");
}

TEST(Grammar, AnOperandStaysAsItIsWritten) {
  EXPECT_EQ(parse_arguments({"run", "a", "++", "--", "true"}).line.repeated, (Argv{"a", "++"}));
  EXPECT_EQ(parse_arguments({"inspect", "--prefix=", "--", "--note=", "++", "[a,b]"}).line.repeated,
            (Argv{"--note=", "++", "[a,b]"}));
  EXPECT_EQ(parse_arguments({"acquire", "--note=", "--", "--note="}).line.arguments.at("NAME"), "--note=");
}

TEST(Grammar, OptionsThatTakeNoValueOrSeveralKeepTheirMeaning) {
  EXPECT_EQ(parse_arguments({"-vv", "status", "--verbose"}).line.count("verbose"), 3);
  EXPECT_EQ(parse_arguments({"status", "--watch=", "--json"}).line.text("watch"), "");
  EXPECT_EQ(parse_arguments({"agent", "--keys", "a", "b", "--keys=c"}).line.texts("keys"),
            (Argv{"a", "b", "c"}));
}

TEST(Grammar, AnErrorQuotesTheArgumentAsItIsWritten) {
  EXPECT_THAT(parse_arguments({"status", "--lock-user="}).error, HasSubstr("'--lock-user='"));
  EXPECT_THAT(parse_arguments({"status", "++"}).error, HasSubstr("'++'"));
}

}  // namespace
}  // namespace redlock::cli
