// Messages on a terminal fit its width, and lose nothing.
#include "cli/display/fold.h"

#include <gtest/gtest.h>

#include <random>
#include <string>

#include "cli/display/table.h"
#include "cli/system/advice.h"
#include "cli/system/text.h"

namespace redlock::cli {
namespace {

TEST(Folded, LeavesPipesAndShortLinesAlone) {
  const std::string text = "one; two: three four five six seven eight\n\n  nine? ";
  EXPECT_EQ(folded(text, 0), text);
  EXPECT_EQ(folded(text, 41), text);
}

TEST(Folded, BreaksBetweenClausesAndBeforeACommand) {
  EXPECT_EQ(folded("it failed; a:1: down; b:1: down as well, sadly\n", 30),
            "it failed;\n  a:1: down;\n  b:1: down as well, sadly\n");
  EXPECT_EQ(folded("  to repair it, run: " + advised({"redlock", "init", "--heal", "a"}), 30),
            "  to repair it, run:\n    redlock init --heal a");
}

TEST(Folded, NeverBreaksACommand) {
  EXPECT_EQ(folded("to free it, use `redis-cli -p 1 DEL a; echo b: c` or wait", 20),
            "to free it, use\n  `redis-cli -p 1 DEL a; echo b: c`\n  or wait");
  EXPECT_EQ(folded("or else see " + mentioned_redlock({"init", "--heal"}) + " now", 20),
            "or else see\n  'redlock init --heal'\n  now");
  const std::string command = "redlock init --heal a:1 --heal b:1";
  const std::string marked = advised({"redlock", "init", "--heal", "a:1", "--heal", "b:1"});
  EXPECT_EQ(folded(marked, 0), command);
  EXPECT_EQ(folded("to repair it, run: " + marked, 20), "to repair it, run:\n  " + command);
  EXPECT_EQ(wrapped("to repair it, run: " + marked, 20),
            (std::vector<std::string>{"to repair it, run:", command}));
}

TEST(Folded, TakesNoOtherTextForACommand) {
  EXPECT_EQ(folded("'a, run: b' is held by another client", 20), "'a, run: b' is held\n  by another client");
}

TEST(Folded, KeepsACommandOfTheLibraryDespiteOtherBackticks) {
  const std::string command = "`sqlite3 '/a`b c' 'UPDATE a SET b = NULL'`";
  for (const std::string before : {"use ", "'a`b': use "})
    EXPECT_NE(folded(before + command + " or wait", 20).find(command), std::string::npos);
}

TEST(Folded, KeepsALongWordAndTheSpaceAfterAQuestion) {
  const std::string word(25, 'x');
  EXPECT_EQ(folded("a " + word + " ", 20), "a\n  " + word + " ");
}

TEST(Folded, RandomTextFitsAndKeepsItsWords) {
  std::mt19937 random(1);
  const char* const words[] = {"a", "node:", "down;", "界界", "127.0.0.1:6379,", ";", ":"};
  for (int round = 0; round < 1000; ++round) {
    std::string text = "x";
    for (auto count = random() % 40; count > 0; --count) (text += ' ') += words[random() % std::size(words)];
    const std::size_t width = 20 + random() % 60;
    std::string result = folded(text, width);
    for (const auto line : split(result, '\n')) ASSERT_LE(columns_of(line), width) << result;
    for (auto at = result.find('\n'); at != std::string::npos; at = result.find('\n')) result.erase(at, 2);
    ASSERT_EQ(result, text);
  }
}

}  // namespace
}  // namespace redlock::cli
