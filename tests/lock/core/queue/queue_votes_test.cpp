// Which votes a waiting client counts when replies are late or out of order, and which it reports to its
// caller. Tags such as `// S2` name rules of docs/internals/protocol.md.
#include <gtest/gtest.h>

#include "lock/core/queue/queue_wait.h"
#include "tests/lock/core/queue/queue_wait_driver.h"

namespace redlock::core {
namespace {

using namespace std::chrono_literals;
using test::queued;
using test::WaitDriver;
using Outcome = QueueWait::Outcome;

TEST(QueueVotes, ThoseOfAnEarlierHeartbeatAreReportedUntilALaterOneIsDecided) {
  for (const int nodes : {1, 3}) {
    WaitDriver driver(nodes);
    driver.all(Round{3}, queued(30s, 5), 1ms, nodes);
    for (const Micros now : {1s, 2s}) {
      ASSERT_TRUE(driver.wake(now));
      EXPECT_EQ(driver.wait.votes().round(), Round{3});
    }
    driver.all(Round{5}, queued(30s, 5), 2001ms, nodes);
    EXPECT_EQ(driver.wait.votes().round(), Round{5});
  }
}

TEST(QueueVotes, ARefusalIsReportedOnlyForTheHeartbeatThatItAnswers) {
  WaitDriver driver(3);
  ASSERT_TRUE(driver.wake(1s));
  driver.reply(0, Round{3}, queued(30s, 5), 1001ms);
  driver.reply(1, Round{4}, test::granted(), 1001ms);
  EXPECT_EQ(driver.wait.votes().vote(node_at(0)), Vote::pending);
  EXPECT_EQ(driver.wait.votes().vote(node_at(1)), Vote::granted);
}

TEST(QueueVotes, KeysThatAreKeptForAnotherClientMeanContention) {
  WaitDriver driver(3);
  driver.all(Round{3}, test::free_key(5), 1ms, 3);
  EXPECT_EQ(driver.wait.votes().reason(), ErrorCode::contended);
}

TEST(QueueVotes, TheReportedMajorityIncludesVotesForEarlierHeartbeats) {
  WaitDriver driver(5);
  driver.hand_over(0, Round{3}, 1ms);
  ASSERT_TRUE(driver.wake(1s));
  driver.reply(1, Round{4}, test::granted(), 1001ms);
  driver.reply(2, Round{4}, test::granted(), 1002ms);
  ASSERT_EQ(driver.wait.outcome(), Outcome::won);
  EXPECT_EQ(driver.wait.votes().tally().granted(), test::nodes({0, 1, 2}));
  EXPECT_EQ(driver.wait.votes().answer(node_at(1)).elapsed, 1ms);
}

TEST(QueueVotes, AnExpiredVoteIsNotPartOfAMajority) {  // S2
  WaitDriver driver(3, false, kNoArrival, 1s);
  driver.hand_over(0, Round{3}, 1ms);
  ASSERT_TRUE(driver.wake(1s));
  driver.hand_over(1, Round{4}, 1001ms);
  EXPECT_EQ(driver.wait.votes().tally().granted(), test::nodes({1}));
}

TEST(QueueVotes, AWinWithTheSecondHeartbeatDoesNotShowAnEmptyQueue) {
  WaitDriver driver(3);
  driver.all(Round{3}, queued(30s, 5), 1ms, 3);
  ASSERT_TRUE(driver.wake(1s));
  driver.all(Round{4}, test::granted(), 1001ms, 2);
  ASSERT_EQ(driver.wait.outcome(), Outcome::won);
  EXPECT_FALSE(driver.wait.won_at_once());
}

TEST(QueueVotes, NothingChangesAfterTheWinUntilTheCallerAsksAgain) {
  WaitDriver driver(3);
  driver.all(Round{3}, test::granted(), 1ms, 2);
  const QueueWait won = driver.wait;
  driver.reply(2, Round{3}, test::granted(), 2ms);
  driver.hand_over(2, Round{3}, 2ms);
  EXPECT_TRUE(driver.wait == won);
  driver.wait.ask_soon(test::at(2ms));
  EXPECT_EQ(driver.wait.outcome(), Outcome::waiting);
}

TEST(QueueVotes, AReplyToAnEarlierWaitIsIgnored) {
  WaitDriver driver(3);
  driver.all(Round{3}, queued(30s, 5), 1ms, 3);
  const QueueWait before = driver.wait;
  driver.reply(0, Round{2}, test::granted(), 2ms);
  EXPECT_TRUE(driver.wait == before);
}

TEST(QueueVotes, ADelayedMessageDoesNotShortenALaterVote) {
  WaitDriver driver(3);
  ASSERT_TRUE(driver.wake(1s));
  driver.hand_over(0, Round{4}, 1001ms);
  driver.hand_over(0, Round{3}, 1001ms);
  driver.hand_over(1, Round{4}, 1001ms);
  EXPECT_EQ(driver.end(), 4958ms);
}

TEST(QueueVotes, ADroppedVoteNoLongerOverridesOtherMessagesOfItsNode) {
  WaitDriver driver(3);
  ASSERT_TRUE(driver.wake(1s));
  driver.hand_over(0, Round{4}, 1001ms);
  driver.hand_over(0, Round{4}, 1001ms, test::uncounted());
  driver.reply(0, Round{4}, queued(30s, 5), 1002ms);
  EXPECT_EQ(driver.wait.votes().vote(node_at(0)), Vote::refused);
  driver.hand_over(0, Round{3}, 1003ms);
  EXPECT_EQ(driver.wait.votes().vote(node_at(0)), Vote::granted);
}

TEST(QueueVotes, MustLastForAThirdOfTheTtlAndFourRoundTripsOrAsLongAsANewHeartbeatWould) {  // L10
  for (const auto& [round_trip, too_late] :
       {std::pair<Micros, Micros>{100ms, 2624667us}, {400ms, 2358ms}, {900ms, 1350ms}}) {
    for (const Micros early : {0us, 1us}) {
      WaitDriver driver(3);
      driver.all(Round{3}, queued(30s, 5), round_trip, 3);
      for (int node = 0; node < 2; ++node) driver.hand_over(node, Round{3}, too_late - early);
      EXPECT_EQ(driver.wait.outcome(), early > 0us ? Outcome::won : Outcome::waiting);
    }
  }
}

TEST(QueueVotes, AMajorityThatEndsTooSoonIsRenewedAtOnce) {
  WaitDriver driver(3, false, 5);
  driver.all(Round{3}, queued(30s, 5, 80), 900ms, 3);
  for (int node = 0; node < 2; ++node) driver.hand_over(node, Round{3}, 1400ms);
  EXPECT_TRUE(driver.wake(1400ms));
}

TEST(QueueFencing, StoringTheTokenMayTakeAnotherRoundTrip) {  // L10
  for (const Micros early : {0us, 1us}) {
    WaitDriver driver(3, true);
    driver.answer({test::counted(70), test::counted(90)}, 900ms);
    driver.reply(0, Round{4}, test::counted(90), 2250ms - early);
    EXPECT_EQ(driver.wait.outcome(), early > 0us ? Outcome::won : Outcome::waiting);
  }
}

TEST(QueueFencing, AGrantPermitsTheValuesThatTheCountersSkipped) {  // S5
  Reply vote = test::counted(70);
  vote.skipped = 5;
  WaitDriver driver(3, true);
  driver.answer({vote, vote}, 1ms);
  EXPECT_EQ(driver.wait.fencing_range(), (FencingRange{65, 70}));
}

TEST(QueueFencing, AMissingCounterIsReportedUnlessTheVoteHasAnotherFault) {
  WaitDriver driver(5, true);
  driver.answer({test::granted(), test::uncounted(Cause::settling)}, 1ms);
  EXPECT_EQ(driver.wait.votes().answer(node_at(0)).cause, Cause::no_fencing);
  EXPECT_EQ(driver.wait.votes().answer(node_at(1)).cause, Cause::settling);
}

TEST(QueueFencing, OnlyACountedGrantOfAVoterConfirmsTheToken) {  // S5
  for (auto [node, reply] : {std::pair{0, test::held()}, {0, test::uncounted()}, {2, test::granted()}}) {
    WaitDriver driver(3, true);
    driver.answer({test::counted(70), test::counted(90)}, 1ms);
    reply.fencing = 90;
    driver.reply(node, Round{4}, reply, 2ms);
    EXPECT_EQ(driver.wait.outcome(), Outcome::waiting) << reply;
  }
}

TEST(QueueFencing, TheCounterOfADroppedVoteIsForgotten) {  // S5: the node may have lost it
  WaitDriver driver(3, true);
  driver.hand_over(0, Round{3}, 1ms, test::counted(90));
  driver.answer({test::uncounted(), test::counted(70), test::counted(90)}, 2ms);
  EXPECT_EQ(driver.wait.outcome(), Outcome::waiting);
}

TEST(QueueFencing, EachMajorityGetsTwoSecondsToStoreTheToken) {  // L5
  const std::vector replies{test::counted(70), test::counted(90)};
  WaitDriver driver(3, true);
  driver.answer(replies, 10ms);
  WaitDriver interrupted = driver;
  EXPECT_EQ(driver.answer_until_outcome(replies, 10ms), 2010ms);
  interrupted.hand_over(0, Round{3}, 20ms, test::uncounted());
  interrupted.hand_over(0, Round{3}, 30ms, test::counted(70));
  EXPECT_EQ(interrupted.answer_until_outcome(replies, 30ms), 2030ms);
}

TEST(QueueFencing, TheLastFourRaisesAreRemembered) {
  WaitDriver driver(3, true);
  EXPECT_EQ(driver.wait.raise_round(), std::nullopt);
  EXPECT_FALSE(driver.wait.raised_in(Round{}));
  driver.hand_over(0, Round{3}, 1ms, test::counted(70));
  for (Fencing counter = 91; counter <= 95; ++counter)
    driver.hand_over(1, Round{3}, 1ms, test::counted(counter));
  EXPECT_EQ(driver.wait.raise_round(), Round{8});
  EXPECT_TRUE(driver.wait.raised_in(Round{5}));
  EXPECT_FALSE(driver.wait.raised_in(Round{4}));
}

}  // namespace
}  // namespace redlock::core
