// Hand-written histories of calls for several locks. They show which call counts as overtaken, and when that
// is a violation.
#include "tests/support/verify/crossings.h"

#include <gtest/gtest.h>

namespace redlock::verify {
namespace {

using namespace std::chrono_literals;

TEST(Crossings, OnlyALaterCallForACommonLockOvertakes) {
  Crossings calls;
  const auto ab = calls.waits({"a", "b"}, 1s);
  const auto cd = calls.waits({"c", "d"}, 2s);
  const auto bc = calls.waits({"b", "c"}, 3s);
  calls.granted(cd, 4s);
  EXPECT_EQ(calls.max_overtaken(), 0U) << "a, b and c, d have nothing in common";
  calls.granted(bc, 5s);
  EXPECT_EQ(calls.max_overtaken(), 1U);
  calls.granted(ab, 6s);
  EXPECT_TRUE(calls.violations(1).empty());
  ASSERT_EQ(calls.violations(0).size(), 1U);
  EXPECT_EQ(calls.violations(0)[0], "L6: the call of 1.000000 for a, b was overtaken 1 times");
  EXPECT_EQ(calls.longest_wait(), 5s);
}

TEST(Crossings, ACallIsOvertakenOnlyOnceItHasLeftTheLobby) {
  Crossings calls;
  bool is_in_lobby = true;
  calls.waits({"a", "b"}, 1s, [&] { return is_in_lobby; });
  calls.granted(calls.waits({"b", "c"}, 2s), 3s);
  EXPECT_EQ(calls.max_overtaken(), 0U);
  is_in_lobby = false;
  calls.granted(calls.waits({"b", "c"}, 4s), 5s);
  EXPECT_EQ(calls.max_overtaken(), 1U);
}

TEST(Crossings, ACallThatIsNeverServedIsAViolation) {
  Crossings calls;
  calls.waits({"a"}, 1s);
  const auto gone = calls.waits({"a"}, 1s);
  calls.gives_up(gone);
  ASSERT_EQ(calls.violations(9).size(), 1U);
  EXPECT_EQ(calls.violations(9)[0], "L6: the call of 1.000000 for a waits to the end, overtaken 0 times");
}

}  // namespace
}  // namespace redlock::verify
