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
  reply.counted = false;
  reply.cause = Cause::own_clock;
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
  settling.counted = false;
  settling.cause = Cause::settling;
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
  uncounted.counted = false;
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

TEST(QueueSplit, TheEarliestGivesUpAfterTwoSeconds) {  // L5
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
  for (Micros now = 15ms; now < 2s; now += 100ms) {
    EXPECT_EQ(behind.wait.outcome(), Outcome::waiting) << "another client has the lock, and our turn is next";
    if (!behind.wake(now)) continue;
    behind.reply(0, behind.wait.last_round(), test::granted(), now + 1ms);
    for (int node = 1; node < 3; ++node)
      behind.reply(node, behind.wait.last_round(), queued(30s, 40), now + 1ms);
  }
  behind.wake(2010ms);
  EXPECT_EQ(behind.wait.outcome(), Outcome::withdraw) << "our key may be one that the holder lost";
}

}  // namespace
}  // namespace redlock::core
