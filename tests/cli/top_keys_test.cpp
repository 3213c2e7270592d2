// The keys of `redlock top`, as terminals send them.
#include "cli/top/top_keys.h"

#include <gtest/gtest.h>

namespace redlock::cli {
namespace {

using All = std::vector<Key>;

TEST(TopKeys, ReadsLettersAndArrowsOfBothModes) {
  Keys keys;
  EXPECT_EQ(keys.read("sq "), (All{Key::sort, Key::quit, Key::page_down}));
  EXPECT_EQ(keys.read("\033[A\033OB\033[5~"), (All{Key::up, Key::down, Key::page_up}));
}

TEST(TopKeys, AKeyMayArriveByteByByte) {
  Keys keys;
  EXPECT_EQ(keys.read("\033"), All{});
  EXPECT_EQ(keys.read("["), All{});
  EXPECT_EQ(keys.read("6"), All{});
  EXPECT_EQ(keys.read("~s"), (All{Key::page_down, Key::sort}));
}

TEST(TopKeys, SkipsKeysWithoutAMeaning) {
  Keys keys;
  EXPECT_EQ(keys.read("x\033[15~\033[1;5Cq"), All{Key::quit});
  EXPECT_EQ(keys.read("\033"), All{});  // the escape key alone
  EXPECT_EQ(keys.read("q"), All{Key::quit});
}

}  // namespace
}  // namespace redlock::cli
