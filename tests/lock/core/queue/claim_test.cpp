// Which replies belong to a token, and what is removed when it is given up (rule L3 of
// docs/internals/protocol.md).
#include "lock/core/queue/claim.h"

#include <gtest/gtest.h>

#include "tests/lock/core/queue/queue_wait_driver.h"

namespace redlock::core {
namespace {

using namespace std::chrono_literals;

// Round 3 has gone to three nodes, and round 4 is the latest.
Claim claim_of_two_rounds() {
  Claim claim;
  claim.first = Round{3};
  claim.last = Round{4};
  claim.sent(3, 4s, test::at(0us));
  return claim;
}

bool is_answered_by(Claim claim, Round round) {
  claim.answered(test::kA, round, test::granted());
  return !claim.write_set.unanswered().has(test::kA);
}

TEST(Claim, IgnoresRepliesToOtherTokens) {
  EXPECT_FALSE(is_answered_by(claim_of_two_rounds(), Round{2}));
  EXPECT_TRUE(is_answered_by(claim_of_two_rounds(), Round{3}));
  EXPECT_TRUE(is_answered_by(claim_of_two_rounds(), Round{4}));
  EXPECT_FALSE(is_answered_by(claim_of_two_rounds(), Round{5}));
}

TEST(Claim, IgnoresRepliesToTheRaiseOfAnAttempt) {
  Claim claim = claim_of_two_rounds();
  claim.raised = Round{4};
  EXPECT_EQ(claim.raise_round(), Round{4});
  EXPECT_FALSE(is_answered_by(claim, Round{4}));
}

TEST(Claim, IgnoresRepliesToTheRaiseOfAWait) {
  Claim claim = claim_of_two_rounds();
  claim.queued = true;
  EXPECT_EQ(claim.raise_round(), std::nullopt);
  EXPECT_TRUE(is_answered_by(claim, Round{4})) << "the wait has not begun";
  test::WaitDriver driver(3, true);
  driver.answer({test::counted(70), test::counted(90)}, 1ms);
  claim.wait = driver.wait;
  EXPECT_EQ(claim.raise_round(), Round{4});
  EXPECT_TRUE(is_answered_by(claim, Round{3}));
  EXPECT_FALSE(is_answered_by(claim, Round{4}));
}

TEST(Claim, ARepetitionToNoNodeDoesNotProlongTheCleanup) {
  Claim claim = claim_of_two_rounds();
  claim.sent_again({}, 4s, test::at(1s));
  EXPECT_EQ(claim.write_set.last_send(), test::at(0us));
}

TEST(Claim, OnlyAReleaseIsReportedIfNoNodeCanHaveAKey) {
  Claim claim;
  claim.share = Share{2};
  Actions out;
  claim.clean(HandOver::ours, 4s, out);
  EXPECT_TRUE(out.empty());
  claim.clean(HandOver::ours_or_free, 4s, out);
  ASSERT_EQ(out.size(), 1U);
  EXPECT_EQ(out.front().share, Share{2});
}

}  // namespace
}  // namespace redlock::core
