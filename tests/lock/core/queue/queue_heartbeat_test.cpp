// What a waiting client's heartbeats ask for, and when they are sent (docs/internals/waiting.md). Tags such
// as
// `// L5` name rules of docs/internals/protocol.md.
#include <gtest/gtest.h>

#include "lock/core/queue/queue_wait.h"
#include "tests/lock/core/queue/queue_wait_driver.h"

namespace redlock::core {
namespace {

using namespace std::chrono_literals;
using test::queued;
using test::WaitDriver;

TEST(QueueHeartbeat, NamesMaxTtlOnlyForAFencingTokenOrAPermit) {
  const auto first = [](bool fenced, Sharing sharing) {
    return WaitDriver({.nodes = 3, .key_ttl = 4s, .fenced = fenced, .max_ttl = 30s, .sharing = sharing})
        .last();
  };
  EXPECT_EQ(first(false, Sharing::readers).sharing, Sharing::readers);
  EXPECT_EQ(first(false, Sharing::readers).max_ttl, 0s);
  EXPECT_EQ(first(false, permits(4)).max_ttl, 30s);
  EXPECT_EQ(first(true, Sharing::exclusive).max_ttl, 30s);
}

TEST(QueueHeartbeat, TheProposedFencingTokenFollowsTheClock) {
  WaitDriver driver(3, true);
  ASSERT_TRUE(driver.wake(1s));
  EXPECT_EQ(driver.last().proposal, 1'001'000);
}

TEST(QueueHeartbeat, TheLastSixAreRemembered) {
  WaitDriver driver(3);
  EXPECT_EQ(driver.wait.t0_of(Round{}), std::nullopt);
  for (Micros now = 1s; now <= 6s; now += 1s) {
    ASSERT_TRUE(driver.wake(now));
    driver.all(driver.wait.last_round(), queued(30s, 5), now, 3);
  }
  EXPECT_EQ(driver.wait.t0_of(Round{3}), std::nullopt);
  EXPECT_EQ(driver.wait.t0_of(Round{4}), test::at(1s));
}

TEST(QueueHeartbeat, TheRoundTripIsTheTimeUntilAMajorityHasAnsweredTheLatest) {  // L10
  WaitDriver driver(3);
  driver.all(Round{3}, queued(30s, 5), 1ms, 2);
  ASSERT_TRUE(driver.wake(1s));
  driver.reply(2, Round{3}, queued(30s, 5), 1050ms);
  driver.reply(0, Round{4}, queued(30s, 5), 1100ms);
  EXPECT_EQ(driver.wait.round_trip(), 1ms);
  driver.reply(1, Round{4}, queued(30s, 5), 1200ms);
  driver.reply(2, Round{4}, queued(30s, 5), 1300ms);
  EXPECT_EQ(driver.wait.round_trip(), 200ms);
}

TEST(QueueHeartbeat, AnErrorDoesNotMakeTheOtherNodesLookFast) {  // L10
  WaitDriver driver(3);
  driver.answer({test::failed(), queued(30s, 5)}, 1ms);
  driver.reply(2, Round{3}, queued(30s, 5), 900ms);
  EXPECT_EQ(driver.wait.round_trip(), 900ms);
}

TEST(QueueHeartbeat, AClientInAHurryWaitsFourTimesAsLongAsTheSlowestNodeTook) {
  WaitDriver driver({.nodes = 3, .key_ttl = 4s, .soon = true});
  driver.all(Round{3}, queued(30s, 5), 1ms, 2);
  driver.reply(2, Round{3}, test::timed_out(), 10ms);
  EXPECT_EQ(driver.due(10ms), 20ms) << "a timeout is no reply";
  driver.reply(2, Round{3}, queued(30s, 5), 18ms);
  EXPECT_EQ(driver.due(18ms), 72ms);
  ASSERT_TRUE(driver.wake(72ms));
  driver.all(Round{4}, queued(30s, 5), 73ms, 2);
  driver.reply(2, Round{3}, queued(30s, 5), 74ms);
  EXPECT_EQ(driver.due(74ms), 72ms + 36ms) << "each heartbeat halves the weight of earlier replies";
}

TEST(QueueHeartbeat, AStallThatIsOverDelaysNoEarlyHeartbeat) {  // L12
  WaitDriver driver({.nodes = 3, .key_ttl = 4s, .soon = true});
  driver.all(Round{3}, queued(30s, 5), 600ms, 3);
  ASSERT_TRUE(driver.wake(600ms));
  driver.all(Round{4}, queued(30s, 5), 601ms, 3);
  EXPECT_EQ(driver.due(601ms), 600ms + 84ms);
}

TEST(QueueHeartbeat, OneWithoutAnAnswerIsRepeatedBeforeTheEntryOrAVoteExpires) {  // L5, L10
  EXPECT_EQ(WaitDriver({.nodes = 3, .key_ttl = 4s, .slow_key_ttl = 30s, .round_trip = 1s}).due(0us), 15s);
  WaitDriver brief(3, false, kNoArrival, 600ms);
  EXPECT_EQ(brief.due(0us), 1s);
  brief.hand_over(0, Round{3}, 1ms);
  EXPECT_EQ(brief.due(1ms), 300ms);
}

TEST(QueueHeartbeat, RenewsAMajorityOfVotesAfterHalfOfTheirTtl) {  // L5
  WaitDriver driver(3, true, kNoArrival, 600ms);
  driver.answer({test::counted(70), test::counted(90)}, 1ms);
  EXPECT_EQ(driver.due(1ms), 300ms);
}

TEST(QueueHeartbeat, LeavesTimeToStoreTheFencingToken) {  // L10
  WaitDriver driver(3, true);
  driver.answer({test::counted(70), test::counted(90)}, 900ms);
  EXPECT_EQ(driver.due(900ms), 2250ms);
}

TEST(QueueHeartbeat, IsSentEverySecondIfNoNodeReportsThePosition) {
  WaitDriver driver(3, false, 5);
  driver.all(Round{3}, test::not_connected(), 1ms, 3);
  EXPECT_EQ(driver.due(1ms), 1s);
}

TEST(QueueHeartbeat, MovingForwardSendsOneEarlyHeartbeat) {
  WaitDriver driver(3, false, 50);
  driver.all(Round{3}, queued(30s, 50), 1ms, 3);
  driver.wait.move_forward(40, test::at(1ms));
  EXPECT_EQ(driver.due(1ms), 5ms);
  ASSERT_TRUE(driver.wake(5ms));
  EXPECT_EQ(driver.last().arrival, 40);
  driver.all(Round{4}, queued(30s, 40), 6ms, 3);
  EXPECT_EQ(driver.due(6ms), 1005ms);
}

TEST(QueueHeartbeat, AsksAgainForFreeKeysOnlyIfItLeftThemAloneAndAMajorityHasAnswered) {
  const auto due_after = [](bool take_free, const std::vector<Reply>& replies) {
    WaitDriver driver({.nodes = 3, .key_ttl = 4s, .take_free = take_free});
    EXPECT_EQ(driver.last().take_free, take_free);
    driver.answer(replies, 1ms);
    return driver.due(1ms);
  };
  const Reply free = test::free_key(5);
  EXPECT_EQ(due_after(false, {free, free}), 5ms);
  EXPECT_EQ(due_after(true, {free, free}), 1s) << "the nodes keep the keys for another client";
  EXPECT_EQ(due_after(false, {free, test::not_connected(), test::not_connected()}), 1s);
}

TEST(QueueHeartbeat, AsksWhenTheKeysThatItLacksHaveExpired) {
  WaitDriver driver(3);
  driver.answer({test::granted(), queued(10ms, 5), queued(900ms, 5)}, 1ms);
  EXPECT_EQ(driver.due(1ms), 12ms);
}

TEST(QueueHeartbeat, AHandOverWithoutAGuardCheckIsVerifiedAtOnce) {
  for (const Cause cause : {Cause::unverified, Cause::settling}) {
    WaitDriver driver(3);
    driver.all(Round{3}, queued(30s, 5), 1ms, 3);
    ASSERT_TRUE(driver.wake(1s));
    driver.all(Round{4}, queued(30s, 5), 1001ms, 3);
    driver.hand_over(0, Round{4}, 1002ms, test::uncounted(cause));
    EXPECT_EQ(driver.due(1002ms), cause == Cause::unverified ? 1005ms : 1022ms);
  }
}

TEST(QueueHeartbeat, ANewVoteShortensTheIntervalAgain) {
  WaitDriver driver(5);
  const std::vector replies{test::granted(), queued(30s, 5), queued(30s, 5)};
  driver.answer(replies, 0us);
  ASSERT_TRUE(driver.wake(20ms));
  driver.answer(replies, 20ms);
  EXPECT_EQ(driver.due(20ms), 60ms);
  driver.hand_over(1, Round{4}, 21ms);
  EXPECT_EQ(driver.due(21ms), 25ms);
}

TEST(QueueHeartbeat, ReturnsToItsPaceOnceTheLastKeyIsGone) {
  WaitDriver driver(3);
  driver.hand_over(0, Round{3}, 1ms, test::uncounted());
  driver.all(Round{3}, queued(30s, 5), 2ms, 3);
  EXPECT_EQ(driver.due(2ms), 1s);
}

TEST(QueueHeartbeat, IsRepeatedOnlyToANewlySubscribedNodeThatHasNotVoted) {
  WaitDriver driver(3);
  driver.answer({test::granted()}, 1ms);
  driver.out.clear();
  for (int times = 0; times < 2; ++times)
    EXPECT_FALSE(driver.wait.on_subscribed(node_at(1), false, driver.out));
  EXPECT_FALSE(driver.wait.mostly_unsubscribed());
  EXPECT_FALSE(driver.wait.on_subscribed(node_at(0), false, driver.out));
  EXPECT_TRUE(driver.wait.mostly_unsubscribed());
  EXPECT_FALSE(driver.wait.on_subscribed(node_at(0), true, driver.out));
  EXPECT_EQ(test::take(driver.out), test::kNothing);
}

}  // namespace
}  // namespace redlock::core
