// The nodes gave a waiting client different permits, so that none has a majority (docs/internals/waiting.md,
// "When permits differ"). Tags such as `// S10` name rules of docs/internals/protocol.md.
#include <gtest/gtest.h>

#include "lock/core/queue/queue_wait.h"
#include "tests/lock/core/queue/queue_wait_driver.h"

namespace redlock::core {
namespace {

using namespace std::chrono_literals;

Reply vote_for_permit(std::uint16_t permit) {
  Reply vote = test::granted();
  vote.share = Share{permit};
  return vote;
}

// Node 0 has handed over permit 2, and node 1 permit 1. Node 2 hangs.
struct QueuePermits : testing::Test, test::WaitDriver {
  QueuePermits() : WaitDriver(3, permits(4)) {
    all(Round{3}, test::queued(30s, 5), 1ms, 2);
    hand_over(1, Round{3}, 10ms, vote_for_permit(1));
    hand_over(0, Round{3}, 10ms, vote_for_permit(2));
  }
};

TEST_F(QueuePermits, AsksForThePermitOfTheFirstNodeWithoutWaitingForTheHungOne) {  // L5
  EXPECT_EQ(due(10ms), 15ms);
  ASSERT_TRUE(wake(15ms));
  EXPECT_EQ(last().permit, Share{2});
  reply(0, Round{4}, vote_for_permit(2), 16ms);
  reply(1, Round{4}, test::queued(4s, 5), 16ms);
  ASSERT_TRUE(wake(25ms));
  reply(1, Round{5}, vote_for_permit(2), 26ms);
  ASSERT_EQ(wait.outcome(), QueueWait::Outcome::won);
  EXPECT_EQ(wait.share(), Share{2});
}

TEST_F(QueuePermits, ALateVoteDecidesUntilAPermitIsChosen) {
  hand_over(2, Round{3}, 14ms, vote_for_permit(1));
  ASSERT_EQ(wait.outcome(), QueueWait::Outcome::won);
  EXPECT_EQ(wait.share(), Share{1});
}

TEST_F(QueuePermits, VotesForAnOfferedPermitNeverCountAgain) {  // S10
  ASSERT_TRUE(wake(15ms));
  hand_over(2, Round{3}, 16ms, vote_for_permit(1));
  EXPECT_EQ(wait.outcome(), QueueWait::Outcome::waiting) << "node 1 may have given permit 1 to another";
  all(Round{4}, test::queued(4s, 5), 17ms, 2);
  ASSERT_TRUE(wake(25ms));
  EXPECT_EQ(last().permit, Share{2});
}

TEST_F(QueuePermits, KeepsTheChosenPermitIfItWinsWithTheWholeLock) {  // S10
  ASSERT_TRUE(wake(15ms));
  all(Round{4}, test::granted(), 16ms, 1);
  hand_over(2, Round{4}, 16ms);
  ASSERT_EQ(wait.outcome(), QueueWait::Outcome::won);
  EXPECT_EQ(wait.share(), Share{2}) << "a late heartbeat would take any other permit away";
}

TEST_F(QueuePermits, GivesUpIfItHasOnlyReservationsForLong) {  // L5
  for (const Micros now : {15ms, 25ms, 45ms}) {
    ASSERT_TRUE(wake(now));
    all(wait.last_round(), test::queued(4s, 5), now + 1ms, 2);
    EXPECT_EQ(wait.outcome(), QueueWait::Outcome::waiting);
  }
  EXPECT_EQ(due(46ms), 85ms);
  EXPECT_FALSE(wake(85ms));
  EXPECT_EQ(wait.outcome(), QueueWait::Outcome::pause);
}

}  // namespace
}  // namespace redlock::core
