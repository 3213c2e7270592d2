// The nodes gave the keys of one lock to different waiting clients, so that nobody has a majority. The tests
// check who keeps its keys and who gives them back (docs/internals/waiting.md, "When votes are split"). Tags
// such as `// L5` name rules of docs/internals/protocol.md.
#include "lock/core/queue/queue_wait.h"

#include <gtest/gtest.h>

#include "tests/lock/core/queue/queue_wait_driver.h"

namespace redlock::core {
namespace {

using namespace std::chrono_literals;
using test::free_key;
using test::queued;
using test::WaitDriver;
using Outcome = QueueWait::Outcome;

TEST(QueueSplit, AMajorityOfKeysThatDoNotCountIsGivenUpAtOnce) {  // L5
  Reply reply = test::granted();
  reply.reject(Cause::own_clock);
  WaitDriver driver(3);
  driver.hand_over(0, Round{3}, 1ms, reply);
  driver.hand_over(1, Round{3}, 1ms, reply);
  EXPECT_EQ(driver.wait.outcome(), Outcome::waiting) << "the node's own answer may still count";
  driver.reply(1, Round{3}, reply, 2ms);
  EXPECT_EQ(driver.wait.outcome(), Outcome::back_off);

  // Two of five nodes gave the client their keys, but their votes do not count. Another client can still get
  // a majority from the other three nodes. So the client keeps the two keys for 2 s, and then gives them up.
  WaitDriver some(5);
  const auto answer = [&](Micros now) {
    some.all(some.wait.last_round(), reply, now, 2);
    some.reply(2, some.wait.last_round(), test::not_connected(), now);
  };
  answer(1ms);
  for (Micros now = 15ms; now < 2000ms; now += 100ms) {
    EXPECT_EQ(some.wait.outcome(), Outcome::waiting);
    if (some.wake(now)) answer(now + 1ms);
  }
  some.wake(2001ms);
  EXPECT_EQ(some.wait.outcome(), Outcome::back_off);
}

TEST(QueueSplit, AKeyOnASettlingNodeDoesNotMakeAnEarlierWaiterAHolder) {  // L5, I3
  const Reply earlier = queued(4s, 5, 0, true);
  Reply settling = earlier;
  settling.reject(Cause::settling);
  WaitDriver driver(3);
  for (Micros now = 1ms; now < 100ms && driver.wait.outcome() == Outcome::waiting; now += 25ms) {
    driver.wake(now);
    driver.reply(0, driver.wait.last_round(), test::granted(), now);
    driver.reply(1, driver.wait.last_round(), earlier, now);
    driver.reply(2, driver.wait.last_round(), settling, now);
  }
  EXPECT_EQ(driver.wait.outcome(), Outcome::give_back);
}

TEST(QueueSplit, TakesNoFreeKeyWhileSomebodyHasAMajority) {  // S3: the holder will set the free key again
  WaitDriver driver(3);
  EXPECT_TRUE(driver.last().take_free) << "no holder is known";
  driver.all(Round{3}, queued(30s, 5), 1ms, 3);
  ASSERT_TRUE(driver.wake(1s));
  EXPECT_FALSE(driver.last().take_free);
  driver.reply(0, Round{4}, free_key(5), 1001ms);
  driver.reply(1, Round{4}, queued(29s, 5), 1001ms);
  driver.reply(2, Round{4}, queued(29s, 5), 1001ms);
  EXPECT_EQ(driver.due(1001ms), 2s) << "the holder has two of three keys";
  ASSERT_TRUE(driver.wake(2s));
  EXPECT_FALSE(driver.last().take_free);
  driver.reply(0, Round{5}, free_key(5), 2001ms);
  driver.reply(1, Round{5}, free_key(5), 2001ms);
  EXPECT_LE(driver.due(2001ms), 2s + 5ms) << "the holder has lost its majority";
  ASSERT_TRUE(driver.wake(2s + 5ms));
  EXPECT_TRUE(driver.last().take_free);
}

TEST(QueueSplit, TakesFreeKeysOnceTheHoldersKeysHaveExpired) {
  WaitDriver driver(3);
  driver.all(Round{3}, queued(300ms, 5), 1ms, 3);
  EXPECT_EQ(driver.due(1ms), 302ms);
  ASSERT_TRUE(driver.wake(302ms));
  EXPECT_TRUE(driver.last().take_free);
}

// A client that reaches only a minority gives its key back even if it is the first in the queue: clients
// after it may reach more nodes.
TEST(QueueSplit, AClientThatReachesAMinorityKeepsNoKey) {  // L5
  WaitDriver driver(3);
  driver.reply(0, Round{3}, queued(30s, 1), 1ms);
  driver.reply(1, Round{3}, test::not_connected(), 1ms);
  driver.reply(2, Round{3}, test::not_connected(), 60ms);
  EXPECT_EQ(driver.wait.outcome(), Outcome::waiting) << "it has no key, so it blocks nobody";
  driver.hand_over(0, Round{3}, 500ms);
  EXPECT_EQ(driver.wait.outcome(), Outcome::back_off);
}

TEST(QueueSplit, AKeyIsKeptLongerWhileAMajorityIsLateButNotForEver) {  // L5, L10
  WaitDriver driver(3);
  Micros now = 0us;
  for (; now < 10s && driver.wait.outcome() == Outcome::waiting; now = driver.due(now)) {
    if (!driver.wake(now) && now > 0us) continue;
    driver.reply(0, driver.wait.last_round(), test::granted(), now);
    for (int node = 1; node < 3; ++node) driver.reply(node, driver.wait.last_round(), test::timed_out(), now);
  }
  EXPECT_EQ(driver.wait.outcome(), Outcome::back_off);
  EXPECT_GE(now, 4s);
  EXPECT_LE(now, 5s);
}

TEST(QueueSplit, AnUnknownExpiryCausesNoExtraHeartbeat) {
  WaitDriver driver(3);
  driver.all(Round{3}, queued(kNoTimeLeft, 5), 1ms, 3);
  EXPECT_EQ(driver.due(1ms), 1s);
  Reply uncounted = queued(5ms, 5);  // 5 ms is how long the node settles, not how long a key lives
  uncounted.reject(uncounted.cause);
  WaitDriver settling(3);
  settling.all(Round{3}, uncounted, 1ms, 3);
  EXPECT_EQ(settling.due(1ms), 1s);
}

TEST(QueueSplit, TheLaterClientGivesBackAndTheEarliestKeeps) {  // L5
  WaitDriver later(5);
  later.all(Round{3}, queued(30s, 50), 1ms, 5);
  later.hand_over(0, Round{3}, 10ms);
  later.hand_over(1, Round{3}, 10ms);
  EXPECT_EQ(later.wait.outcome(), Outcome::waiting);
  EXPECT_EQ(later.due(10ms), 30ms) << "then it asks who has the others";
  ASSERT_TRUE(later.wake(30ms));
  later.reply(0, Round{4}, test::granted(), 31ms);
  later.reply(1, Round{4}, test::granted(), 31ms);
  later.reply(2, Round{4}, queued(4s, 50, 0, true, 8), 31ms);
  later.reply(3, Round{4}, queued(4s, 50, 0, true, 8), 31ms);
  EXPECT_EQ(later.wait.outcome(), Outcome::waiting) << "the last node may complete a majority of client 8";
  later.reply(4, Round{4}, queued(4s, 50, 0, false, 9), 32ms);
  EXPECT_EQ(later.wait.outcome(), Outcome::give_back);
  EXPECT_EQ(later.wait.arrival(), 50);

  WaitDriver earliest(5);
  earliest.all(Round{3}, queued(30s, 40), 1ms, 5);
  earliest.hand_over(0, Round{3}, 10ms);
  ASSERT_TRUE(earliest.wake(30ms));
  earliest.reply(0, Round{4}, test::granted(), 31ms);
  for (int node = 1; node < 5; ++node)
    earliest.reply(node, Round{4}, queued(4s, 40, 0, false, 8U + static_cast<unsigned>(node) / 3), 31ms);
  EXPECT_EQ(earliest.wait.outcome(), Outcome::waiting);
  EXPECT_EQ(earliest.due(31ms), 30ms + 40ms) << "again after twice as long";
}

TEST(QueueSplit, KeepsItsKeyWhileAnotherHasAMajority) {  // L5: it is next in the queue
  WaitDriver driver(5);
  driver.all(Round{3}, queued(30s, 50), 1ms, 5);
  driver.hand_over(4, Round{3}, 10ms);
  ASSERT_TRUE(driver.wake(30ms));
  driver.reply(4, Round{4}, test::granted(), 31ms);
  for (int node = 0; node < 4; ++node) driver.reply(node, Round{4}, queued(4s, 50, 0, true, 8), 31ms);
  EXPECT_EQ(driver.wait.outcome(), Outcome::waiting);
  driver.hand_over(0, Round{4}, 40ms);
  driver.hand_over(1, Round{4}, 40ms);
  EXPECT_EQ(driver.wait.outcome(), Outcome::won);
}

TEST(QueueSplit, ADeadNodeDoesNotPreventGivingBack) {  // L5
  WaitDriver driver(5);
  driver.all(Round{3}, queued(30s, 50), 1ms, 4);
  driver.hand_over(0, Round{3}, 10ms);
  driver.hand_over(1, Round{3}, 10ms);
  ASSERT_TRUE(driver.wake(30ms));
  driver.reply(2, Round{4}, queued(4s, 50, 0, true, 8), 31ms);
  driver.reply(3, Round{4}, queued(4s, 50, 0, true, 8), 31ms);
  driver.reply(4, Round{4}, test::not_connected(), 31ms);
  EXPECT_EQ(driver.wait.outcome(), Outcome::waiting) << "the nodes that voted for it have not answered yet";
  driver.reply(0, Round{4}, test::granted(), 32ms);
  driver.reply(1, Round{4}, test::timed_out(), 80ms);
  EXPECT_EQ(driver.wait.outcome(), Outcome::give_back);
}

TEST(QueueSplit, TheEarliestGivesUpAfterTwoSecondsAndSoonerBesideAHolder) {  // L5
  // If node 4 is silent, the client with nodes 2 and 3 may hold the lock, and need our nodes.
  for (const bool is_silent : {false, true}) {
    WaitDriver stuck(5);
    stuck.all(Round{3}, queued(30s, 40), 1ms, 5);
    stuck.hand_over(0, Round{3}, 10ms);
    stuck.hand_over(1, Round{3}, 10ms);
    for (Micros now = 15ms; now < 2010ms && stuck.wait.outcome() == Outcome::waiting; now += 100ms) {
      if (!stuck.wake(now)) continue;
      const Round round = stuck.wait.last_round();
      for (int node = 0; node < 2; ++node) stuck.reply(node, round, test::granted(), now + 1ms);
      for (int node = 2; node < 4; ++node) stuck.reply(node, round, queued(4s, 40), now + 1ms);
      if (!is_silent) stuck.reply(4, round, queued(4s, 40, 0, false, 99), now + 1ms);
    }
    EXPECT_EQ(stuck.wait.outcome(), Outcome::waiting);
    stuck.wake(2010ms);
    EXPECT_EQ(stuck.wait.outcome(), is_silent ? Outcome::withdraw : Outcome::back_off);
  }

  WaitDriver behind(3);
  behind.all(Round{3}, queued(30s, 40), 1ms, 3);
  behind.hand_over(0, Round{3}, 10ms);
  for (Micros now = 15ms; now < 310ms; now += 100ms) {
    EXPECT_EQ(behind.wait.outcome(), Outcome::waiting) << "another client has the lock, and our turn is next";
    if (!behind.wake(now)) continue;
    behind.reply(0, behind.wait.last_round(), test::granted(), now + 1ms);
    for (int node = 1; node < 3; ++node)
      behind.reply(node, behind.wait.last_round(), queued(30s, 40), now + 1ms);
  }
  behind.wake(310ms);
  EXPECT_EQ(behind.wait.outcome(), Outcome::withdraw) << "our key may be one that the holder lost";
}

TEST(QueueSplit, WithdrawsForAHolderEvenIfOneOfItsNodesHasFailedSinceOurVote) {  // L9
  const Reply holder = queued(30s, 40);
  WaitDriver driver(3);
  driver.all(Round{3}, holder, 1ms, 3);
  driver.hand_over(0, Round{3}, 10ms);
  ASSERT_TRUE(driver.wake(50ms));
  driver.answer({test::granted(), holder, holder}, 51ms);
  EXPECT_LE(driver.answer_until_outcome({test::granted(), holder}, 51ms), 400ms);
  EXPECT_EQ(driver.wait.outcome(), Outcome::withdraw);
}

TEST(QueueSplit, ANodeIsOutOfReachWhileItHasNoConnection) {  // L5
  for (const Cause cause : {Cause::not_connected, Cause::disconnected, Cause::connecting}) {
    WaitDriver driver(3);
    driver.answer({test::granted(), test::unknown(cause)}, 1ms);
    EXPECT_EQ(driver.wait.outcome(), Outcome::waiting);
    driver.reply(2, Round{3}, test::unknown(cause), 1ms);
    EXPECT_EQ(driver.wait.outcome(), Outcome::back_off);
    driver.hand_over(1, Round{3}, 2ms);
    EXPECT_EQ(driver.wait.outcome(), Outcome::back_off) << "an outcome is final";
  }
}

TEST(QueueSplit, GivesNothingBackBeforeASecondHeartbeat) {
  const std::vector replies{test::granted(), queued(4s, 5, 0, true, 8), queued(4s, 5, 0, false, 9)};
  WaitDriver driver(3);
  driver.answer(replies, 0us);
  EXPECT_EQ(driver.answer_until_outcome(replies, 0us), 20ms);
  EXPECT_EQ(driver.wait.outcome(), Outcome::give_back);
}

TEST(QueueSplit, WakesUpExactlyWhenItHasKeptItsKeysForTooLong) {  // L5
  const auto time_of_outcome = [](const std::vector<Reply>& replies) {
    WaitDriver driver(3);
    driver.answer(replies, 10ms);
    return driver.answer_until_outcome(replies, 10ms);
  };
  EXPECT_EQ(time_of_outcome({test::granted(), queued(4s, 5, 0, false, 8), queued(4s, 5, 0, false, 9)}),
            2010ms);
  EXPECT_EQ(time_of_outcome({test::granted(), test::timed_out(), test::timed_out()}), 4010ms)
      << "a late majority gets half of the keys' TTL in addition";
}

TEST(QueueSplit, KeepsItsKeysForFourRoundTripsOnASlowNetwork) {  // L10
  const std::vector replies{test::granted(), queued(4s, 5, 0, false, 8), queued(4s, 5, 0, false, 9)};
  WaitDriver driver(3);
  driver.answer(replies, 600ms);
  ASSERT_TRUE(driver.wake(850ms));
  driver.answer(replies, 1450ms);
  EXPECT_EQ(driver.outcome_at(2999ms), Outcome::waiting);
  EXPECT_EQ(driver.outcome_at(3000ms), Outcome::back_off);
}

// A deadline in the past would make the event loop spin.
TEST(QueueSplit, AVoteAtTheLastMomentPostponesTheDeadlineToTheNextHeartbeat) {
  WaitDriver driver(5);
  driver.all(Round{3}, queued(30s, 5), 1ms, 5);
  driver.hand_over(0, Round{3}, 10ms);
  ASSERT_TRUE(driver.wake(2008ms));
  driver.answer({test::granted(), test::granted(), queued(30s, 5)}, 2011ms);
  ASSERT_EQ(driver.wait.outcome(), Outcome::waiting);
  EXPECT_EQ(driver.due(2011ms), 2013ms);
}

TEST(QueueSplit, WithdrawsAfterFourHeartbeatsIfAHolderMayNeedItsNodes) {  // L5
  const std::vector replies{test::granted(), queued(4s, 5), test::not_connected()};
  WaitDriver driver(3);
  driver.answer(replies, 0us);
  EXPECT_EQ(driver.answer_until_outcome(replies, 0us), 20ms + 40ms + 80ms + 160ms);
  EXPECT_EQ(driver.wait.outcome(), Outcome::withdraw);
}

TEST(QueueSplit, GivesKeysBackToAPossibleHolderOnlyOnce) {  // L5
  const std::vector replies{test::granted(), queued(4s, 5, 0, true, 8), test::not_connected()};
  for (const std::uint64_t yielded_to : {8U, 9U}) {
    WaitDriver driver({.nodes = 3, .key_ttl = 4s, .yielded_to = yielded_to});
    driver.answer(replies, 0us);
    EXPECT_EQ(driver.answer_until_outcome(replies, 0us), 20ms);
    EXPECT_EQ(driver.wait.outcome(), yielded_to == 8 ? Outcome::withdraw : Outcome::give_back);
  }
}

TEST(QueueSplit, ForgetsAHolderThatTheLastTwoHeartbeatsDidNotShow) {
  WaitDriver driver(3);
  driver.all(Round{3}, queued(30s, 5), 0ms, 3);
  driver.hand_over(0, Round{3}, 1ms);
  for (const Micros now : {1s, 2s}) {
    const bool is_known = now == 1s;
    ASSERT_TRUE(driver.wake(now));
    driver.answer({test::granted()}, now);
    EXPECT_EQ(driver.wait.somebody_has_it(test::at(now)), is_known);
    EXPECT_EQ(driver.wait.possible_holder(test::at(now)) != 0, is_known);
    EXPECT_EQ(driver.outcome_at(4001ms), is_known ? Outcome::withdraw : Outcome::back_off);
  }
}

TEST(QueueSplit, AKeyMayBeTheHoldersIfALaterHeartbeatStillShowsAHolder) {  // L5
  const auto after_early_beat = [](const std::vector<Reply>& replies) {
    WaitDriver driver(3);
    driver.answer({test::granted(), queued(30s, 5), queued(30s, 5)}, 1ms);
    EXPECT_FALSE(driver.wait.keys_may_be_the_holders(test::at(1ms))) << "a release may be on its way";
    EXPECT_TRUE(driver.wake(21ms));
    driver.answer(replies, 22ms);
    return driver.wait.keys_may_be_the_holders(test::at(22ms));
  };
  EXPECT_TRUE(after_early_beat({test::granted(), queued(30s, 5), queued(30s, 5)}));
  EXPECT_FALSE(after_early_beat({test::granted(), queued(30s, 5), queued(30s, 5, 0, false, 9)}));
  EXPECT_FALSE(after_early_beat({queued(30s, 5), queued(30s, 5), queued(30s, 5)})) << "it has no key";
}

TEST(QueueSplit, OnlyTheLatestHeartbeatShowsThatTooManyKeysDoNotCount) {
  for (const Round named : {Round{3}, Round{4}}) {
    WaitDriver driver(3);
    ASSERT_TRUE(driver.wake(1s));
    for (int node = 0; node < 2; ++node) driver.hand_over(node, named, 1001ms, test::uncounted());
    driver.reply(2, Round{3}, queued(30s, 5), 1002ms);
    EXPECT_EQ(driver.wait.outcome(), Outcome::waiting);
    driver.reply(2, Round{4}, queued(30s, 5), 1002ms);
    EXPECT_EQ(driver.wait.outcome(), named == Round{4} ? Outcome::back_off : Outcome::waiting);
  }
}

TEST(QueueSplit, AKeyThatCountsAfterAllIsNoReasonToGiveUp) {
  WaitDriver driver(3);
  driver.hand_over(0, Round{3}, 1ms, test::uncounted());
  driver.answer({test::granted(), test::uncounted(), queued(30s, 5)}, 2ms);
  EXPECT_EQ(driver.wait.outcome(), Outcome::waiting);
}

}  // namespace
}  // namespace redlock::core
