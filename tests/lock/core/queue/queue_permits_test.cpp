// The nodes gave a waiting client different permits, so that none has a majority (docs/internals/waiting.md,
// "When permits differ"). Tags such as `// S10` name rules of docs/internals/protocol.md.
#include <gtest/gtest.h>

#include "lock/core/queue/queue_wait.h"
#include "tests/lock/core/queue/queue_wait_driver.h"

namespace redlock::core {
namespace {

using namespace std::chrono_literals;
using test::permit_vote;

// Node 0 has handed over permit 2, and node 1 permit 1. Node 2 hangs.
struct QueuePermits : testing::Test, test::WaitDriver {
  QueuePermits() : WaitDriver(3, permits(4)) {
    all(Round{3}, test::queued(30s, 5), 1ms, 2);
    hand_over(1, Round{3}, 10ms, permit_vote(1));
    hand_over(0, Round{3}, 10ms, permit_vote(2));
  }
};

TEST_F(QueuePermits, AsksForThePermitOfTheFirstNodeWithoutWaitingForTheHungOne) {  // L5
  EXPECT_EQ(due(10ms), 15ms);
  ASSERT_TRUE(wake(15ms));
  EXPECT_EQ(last().permit, Share{2});
  reply(0, Round{4}, permit_vote(2), 16ms);
  reply(1, Round{4}, test::queued(4s, 5), 16ms);
  ASSERT_TRUE(wake(25ms));
  reply(1, Round{5}, permit_vote(2), 26ms);
  ASSERT_EQ(wait.outcome(), QueueWait::Outcome::won);
  EXPECT_EQ(wait.share(), Share{2});
}

TEST_F(QueuePermits, ALateVoteDecidesUntilAPermitIsChosen) {
  hand_over(2, Round{3}, 14ms, permit_vote(1));
  ASSERT_EQ(wait.outcome(), QueueWait::Outcome::won);
  EXPECT_EQ(wait.share(), Share{1});
}

TEST_F(QueuePermits, VotesForAnOfferedPermitNeverCountAgain) {  // S10
  ASSERT_TRUE(wake(15ms));
  hand_over(2, Round{3}, 16ms, permit_vote(1));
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

TEST_F(QueuePermits, GivesUpAfterTwoSecondsHoweverFewHeartbeatsItHasSent) {  // L5
  ASSERT_TRUE(wake(15ms));
  answer({permit_vote(2), test::queued(4s, 5)}, 16ms);
  EXPECT_EQ(outcome_at(2009ms), QueueWait::Outcome::waiting);
  EXPECT_EQ(outcome_at(2010ms), QueueWait::Outcome::pause);
}

TEST(QueuePermitChoice, WaitsTwiceAsLongAsTheSlowestNodeTook) {
  test::WaitDriver driver(3, permits(4));
  driver.answer({permit_vote(1), permit_vote(2)}, 20ms);
  EXPECT_EQ(driver.due(20ms), 60ms);
}

TEST(QueuePermitChoice, IsNotMadeWhileAMinorityHasVoted) {
  test::WaitDriver driver(3, permits(4));
  driver.answer({permit_vote(2)}, 1ms);
  ASSERT_TRUE(driver.wake(1s));
  EXPECT_EQ(driver.last().permit, Share::whole);
}

TEST(QueuePermitChoice, IsNotMadeIfAMajorityAgrees) {
  test::WaitDriver driver({.nodes = 3, .key_ttl = 4s, .fenced = true, .max_ttl = 30s, .sharing = permits(4)});
  driver.answer({permit_vote(2, 70), permit_vote(2, 90)}, 1ms);
  ASSERT_TRUE(driver.wake(1s)) << "the fencing token is not stored yet";
  EXPECT_EQ(driver.last().permit, Share::whole);
}

// The nodes report only that all permits are taken, so equal replies do not show that there is a holder.
TEST(QueuePermitSplit, NoOtherClientIsTakenForAHolder) {  // L5
  for (const bool is_later : {false, true}) {
    const Reply taken = test::queued(30s, 5, 0, is_later);
    const std::vector replies{permit_vote(1), taken, taken};
    test::WaitDriver driver(3, permits(4));
    driver.answer(replies, 0us);
    EXPECT_EQ(driver.answer_until_outcome(replies, 0us), is_later ? 20ms : 2s);
    EXPECT_EQ(driver.wait.outcome(), is_later ? QueueWait::Outcome::give_back : QueueWait::Outcome::back_off);
  }
}

}  // namespace
}  // namespace redlock::core
