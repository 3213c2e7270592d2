// The table of `redlock top`: which rows are on the screen, and how later results change them.
#include "cli/top/top_rows.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "cli/list/list_text.h"
#include "tests/support/substrings.h"

namespace redlock::cli {
namespace {

using RowNames = std::vector<std::string>;

// Returns locks with the names a, b, c and so on. One client waits for each.
HeldLocks lettered(int count) {
  HeldLocks all;
  for (int i = 0; i < count; ++i)
    all.locks.push_back({.name = std::string(1, static_cast<char>('a' + i)), .token = "1", .waiting = 1});
  return all;
}

class TopRowsTest : public testing::Test {
 protected:
  void SetUp() override { rows.replace(lettered(10)); }
  // Paints a screen with room for three rows.
  std::string paint() { return rows.text("", 80, 5, false); }
  RowNames shown() {
    paint();
    RowNames names;
    for (const LockName& name : rows.shown()) names.push_back(name.str());
    return names;
  }
  bool says(const std::string& part) { return has_substr(paint(), part); }

  LockRows rows{{.order = ListOrder::name, .waited_for = true}};
};

TEST_F(TopRowsTest, ScrollingStaysInsideTheTable) {
  EXPECT_EQ(count_lines(paint()), 5U);
  rows.press(Key::up);
  EXPECT_EQ(shown(), (RowNames{"a", "b", "c"}));
  rows.press(Key::page_down);
  rows.press(Key::down);
  EXPECT_EQ(shown(), (RowNames{"e", "f", "g"}));
  rows.press(Key::last);
  rows.press(Key::down);
  rows.press(Key::up);
  EXPECT_TRUE(says("(7 to 9 shown)")) << paint();
  rows.replace(lettered(2));
  EXPECT_EQ(shown(), (RowNames{"a", "b"}));
}

TEST_F(TopRowsTest, RemarksTakeTheRoomOfRows) {
  EXPECT_EQ(count_lines(rows.text("  one\n", 80, 5, false)), 5U);
  EXPECT_EQ(rows.shown().size(), 2U);
}

TEST_F(TopRowsTest, AnUpdateSaysWhatBecameOfEachRow) {
  paint();
  const auto asked = rows.shown();
  rows.press(Key::last);  // while the nodes are asked
  HeldLocks later = lettered(1);
  later.locks[0].token = "2";
  later.unclear = {"c"};
  rows.update(asked, later);
  rows.press(Key::first);
  const std::string text = rows.text("", 80, 7, false);
  for (const char* part : {"  a     token 2 ", "  b     free now ", "  c     unknown ", "  d     token 1 ",
                           "unknown holders", ": c\n"})
    EXPECT_THAT(text, HasSubstr(part)) << part;
  rows.replace(lettered(10));
  EXPECT_FALSE(says("free now"));
}

TEST_F(TopRowsTest, ColumnsKeepTheirWidthsWhileScrolling) {
  HeldLocks all = lettered(10);
  all.locks.back().name += std::string(20, 'z');
  rows.replace(all);
  const auto heading = [&] { return paint().find("HOLDER") - paint().find("NAME"); };
  const std::size_t before = heading();
  rows.press(Key::last);
  EXPECT_EQ(heading(), before);
}

TEST_F(TopRowsTest, APageMayCrossTheEndOfABlock) {
  HeldLocks all;
  for (std::size_t i = 0; i < kFewLocks + 2; ++i)
    all.locks.push_back({.name = std::to_string(10000 + i), .token = "1", .waiting = 1});
  rows.replace(all);
  paint();
  rows.press(Key::last);
  EXPECT_EQ(count_lines(paint()), 5U);
  for (std::size_t i = kFewLocks - 1; i < kFewLocks + 2; ++i)
    EXPECT_TRUE(says("  " + all.locks[i].name + " ")) << paint();
}

TEST(TopSummary, DoesNotCallLocksFreeWhoseHoldersAreUnknown) {
  const std::string none_held = locks_summary({}, 0, {});
  LockRows rows{ListArguments{}};
  EXPECT_THAT(rows.text("", 80, 24, false), HasSubstr(none_held));
  HeldLocks seen;
  seen.unclear = {"report"};
  rows.replace(seen);
  EXPECT_THAT(rows.text("", 80, 24, false), HasSubstr("report"));
  EXPECT_THAT(rows.text("", 80, 24, false), Not(HasSubstr(none_held)));
}

}  // namespace
}  // namespace redlock::cli
