// Tests the checker of calls.h with hand-written calls. It must report missing, repeated and late answers,
// and answers after the death of the caller's process. It must report nothing else.
#include "tests/support/verify/calls.h"

#include <gtest/gtest.h>

namespace redlock::verify {
namespace {

using namespace std::chrono_literals;

TEST(Calls, OneAnswerInTimeIsFine) {
  Calls calls;
  calls.answered(calls.began("a", "acquire x", 1s, 2s), 2s);
  EXPECT_TRUE(calls.violations().empty());
  EXPECT_TRUE(calls.unanswered().empty());
  EXPECT_EQ(calls.count(), 1U);
}

TEST(Calls, AMissingAnswerIsAViolation) {
  Calls calls;
  calls.began("a", "acquire x", 1s, std::nullopt);
  ASSERT_EQ(calls.unanswered().size(), 1U);
  EXPECT_EQ(calls.unanswered()[0], "a: acquire x, called at 1.000000, was never answered");
}

TEST(Calls, ASecondAnswerIsAViolation) {
  Calls calls;
  const auto id = calls.began("a", "acquire x", 1s, std::nullopt);
  calls.answered(id, 2s);
  calls.answered(id, 2s);
  EXPECT_EQ(calls.violations().size(), 1U);
}

TEST(Calls, AnAnswerWithoutACallIsAViolation) {
  Calls calls;
  calls.answered(7, 2s);
  EXPECT_EQ(calls.violations().size(), 1U);
}

TEST(Calls, AnAnswerThatIsAMicrosecondLateIsAViolation) {
  Calls calls;
  calls.answered(calls.began("a", "acquire x", 1s, 2s), 2s + 1us);
  ASSERT_EQ(calls.violations().size(), 1U);
  EXPECT_EQ(calls.violations()[0], "a: acquire x, called at 1.000000, answered at 2.000001, due by 2.000000");
}

TEST(Calls, ADeadProcessNeedNotAndMustNotAnswer) {
  Calls calls;
  const auto id = calls.began("a", "acquire x", 1s, 2s);
  const auto other = calls.began("b", "acquire x", 1s, 2s);
  calls.died("a");
  EXPECT_EQ(calls.unanswered().size(), 1U);
  calls.answered(other, 1s);
  EXPECT_TRUE(calls.violations().empty());
  calls.answered(id, 1s);
  EXPECT_EQ(calls.violations().size(), 1U);
}

}  // namespace
}  // namespace redlock::verify
