// Tests the checkers of rest.h, which look at a system after its last fault. They must report calls that do
// not succeed, work that does not end, and keys that stay on nodes. They must ignore the keys of clients that
// could not remove them.
#include "tests/support/verify/rest.h"

#include <gtest/gtest.h>

namespace redlock::verify {
namespace {

TEST(Progress, EveryExpectedCallHasToSucceed) {
  Progress progress;
  progress.expects("p", "x");
  progress.expects("p", "y");
  progress.expects("q", "x");
  progress.succeeded("p", "x");
  progress.succeeded("q", "x");
  EXPECT_FALSE(progress.done());
  ASSERT_EQ(progress.violations().size(), 1U);
  EXPECT_EQ(progress.violations()[0], "no progress: p could not get y after faults had stopped");
  progress.succeeded("p", "y");
  EXPECT_TRUE(progress.done());
  EXPECT_TRUE(progress.violations().empty());
}

TEST(Progress, EachExpectedCallNeedsItsOwnSuccess) {
  Progress progress;
  progress.expects("p", "x");
  progress.expects("p", "x");
  progress.succeeded("p", "x");
  progress.succeeded("q", "x");
  EXPECT_EQ(progress.violations().size(), 1U);
  progress.succeeded("p", "x");
  progress.succeeded("p", "x");
  EXPECT_TRUE(progress.done());
}

TEST(Progress, WorkThatDoesNotEndIsAViolation) {
  Progress progress;
  progress.stuck("clean-up");
  EXPECT_TRUE(progress.done());
  ASSERT_EQ(progress.violations().size(), 1U);
  EXPECT_EQ(progress.violations()[0], "no progress: clean-up did not come to rest after faults had stopped");
}

TEST(Leftovers, AKeyThatStaysIsAViolationUnlessItsOwnerIsExcused) {
  Leftovers leftovers;
  EXPECT_TRUE(leftovers.violations().empty());
  leftovers.found("node1", "lock:x", {1, 7});
  leftovers.found("node2", "lock:y", {1, 8});
  EXPECT_EQ(leftovers.violations().size(), 2U);
  leftovers.excuse({1, 8});
  leftovers.excuse({2, 7});
  ASSERT_EQ(leftovers.violations().size(), 1U);
  EXPECT_EQ(leftovers.violations()[0], "L3: node1 still has lock:x of t1.7");
}

}  // namespace
}  // namespace redlock::verify
