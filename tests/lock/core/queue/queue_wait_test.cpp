// One client's wait in the queue (docs/internals/waiting.md): which votes count, for how long, and when the
// next heartbeat is due. A heartbeat is a request to all nodes that keeps the client in the queue. T0 is the
// time before it was sent. Tags such as `// S2` name rules of docs/internals/protocol.md.
#include "lock/core/queue/queue_wait.h"

#include <gtest/gtest.h>

#include "tests/lock/core/queue/queue_wait_driver.h"

namespace redlock::core {
namespace {

using namespace std::chrono_literals;
using test::queued;
using test::WaitDriver;
using Outcome = QueueWait::Outcome;

constexpr Millis kTtl = test::kKeyTtl;
constexpr Micros kDrift = 42ms;

TEST(QueueWait, EntersTheQueueOnEveryNodeAndWinsFreeKeys) {
  WaitDriver driver(3);
  EXPECT_EQ(test::take(driver.out),
            (test::Lines{"send {0,1,2} round=3 enter token=7 ttl=4000ms heartbeat=3"}));
  driver.reply(0, Round{3}, test::granted(), 1ms);
  EXPECT_EQ(driver.wait.outcome(), Outcome::waiting);
  driver.reply(1, Round{3}, test::granted(), 2ms);
  EXPECT_EQ(driver.wait.outcome(), Outcome::won);
  EXPECT_EQ(driver.end(), kTtl - kDrift);
  EXPECT_TRUE(driver.wait.won_at_once());
}

TEST(QueueWait, AHandOverCountsFromT0OfTheHeartbeatThatItNames) {  // S2
  WaitDriver driver(3);
  driver.all(Round{3}, queued(30s, 5), 1ms, 3);
  ASSERT_TRUE(driver.wake(1s));
  driver.all(Round{4}, queued(29s, 5), 1001ms, 3);
  driver.hand_over(0, Round{3}, 1500ms);  // the node had not received heartbeat 4 yet
  driver.hand_over(1, Round{4}, 1500ms);
  ASSERT_EQ(driver.wait.outcome(), Outcome::won);
  EXPECT_EQ(driver.end(), kTtl - kDrift) << "two of three votes are valid until the earlier of their ends";
  EXPECT_FALSE(driver.wait.won_at_once());
}

TEST(QueueWait, TheLeaseIsValidAsLongAsAMajorityOfTheVotes) {  // S2: the q-th largest end
  WaitDriver driver(5);
  driver.all(Round{3}, queued(30s, 5), 1ms, 5);
  ASSERT_TRUE(driver.wake(1s));
  driver.hand_over(0, Round{3}, 1200ms);
  driver.hand_over(1, Round{4}, 1200ms);
  driver.hand_over(2, Round{4}, 1200ms);
  ASSERT_EQ(driver.wait.outcome(), Outcome::won);
  EXPECT_EQ(driver.end(), kTtl - kDrift);
}

TEST(QueueWait, AHandOverMayOvertakeTheAnswerToItsHeartbeat) {
  WaitDriver driver(3);
  driver.hand_over(0, Round{3}, 1ms);
  driver.reply(0, Round{3}, queued(30s, 5), 2ms);  // sent before the node handed its key over
  driver.hand_over(1, Round{3}, 3ms);
  EXPECT_EQ(driver.wait.outcome(), Outcome::won);
}

TEST(QueueWait, ALaterAnswerEndsAVote) {  // S1
  WaitDriver driver(3);
  driver.hand_over(0, Round{3}, 1ms);
  ASSERT_TRUE(driver.wake(1s));
  driver.reply(0, Round{4}, queued(30s, 5), 1001ms);  // the node restarted, and gave its key to another
  driver.hand_over(1, Round{4}, 1002ms);
  EXPECT_EQ(driver.wait.outcome(), Outcome::waiting);
  driver.hand_over(2, Round{4}, 1003ms);
  EXPECT_EQ(driver.wait.outcome(), Outcome::won);
}

TEST(QueueWait, AVoteThatEndsWithinTheSignalMarginDoesNotWin) {  // S2, L4
  for (const Micros early : {0us, kSignalMargin, kSignalMargin + 1us}) {
    const Millis ttl{5};  // a third of it is less than the margin
    WaitDriver driver(3, false, kNoArrival, ttl);
    driver.all(Round{3}, queued(30s, 5), 0us, 3);
    for (const int node : {0, 1}) driver.hand_over(node, Round{3}, ttl - drift(ttl) - early);
    EXPECT_EQ(driver.wait.outcome() == Outcome::won, early > kSignalMargin);
  }
}

TEST(QueueWait, AGrantThatDoesNotCountIsNoVote) {  // S7
  Reply reply = test::granted();
  reply.reject(Cause::settling);
  WaitDriver driver(5);
  driver.hand_over(0, Round{3}, 1ms);
  driver.hand_over(1, Round{3}, 1ms);
  driver.hand_over(2, Round{3}, 2ms, reply);
  driver.reply(3, Round{3}, reply, 2ms);
  EXPECT_EQ(driver.wait.outcome(), Outcome::waiting);
  driver.hand_over(0, Round{3}, 3ms, reply);  // does not count, and replaces node 0's earlier vote
  driver.hand_over(2, Round{3}, 4ms);
  EXPECT_EQ(driver.wait.outcome(), Outcome::waiting);
}

TEST(QueueWait, AVoteWithoutAUsableT0IsAskedForAgain) {
  WaitDriver driver(3);
  driver.all(Round{3}, queued(30s, 5), 1ms, 3);
  driver.hand_over(0, Round{99}, 100ms);
  EXPECT_EQ(driver.wait.outcome(), Outcome::waiting);
  EXPECT_LE(driver.due(100ms), 100ms);
  WaitDriver brief(3, false, kNoArrival, 100ms);
  brief.all(Round{3}, queued(30s, 5), 1ms, 3);
  brief.hand_over(0, Round{3}, 500ms);  // the key is ours, but the vote had ended before the message came
  ASSERT_TRUE(brief.wake(500ms));
  brief.all(Round{4}, test::granted(), 501ms, 2);
  EXPECT_EQ(brief.wait.outcome(), Outcome::won);
}

TEST(QueueWait, SendsOneHeartbeatASecondWhileSubscribed) {
  WaitDriver driver(3);
  driver.all(Round{3}, queued(30s, 5), 1ms, 3);
  EXPECT_EQ(driver.due(1ms), 1s);
  driver.wait.on_subscribed(node_at(0), false, driver.out);
  driver.wait.on_subscribed(node_at(1), false, driver.out);
  ASSERT_TRUE(driver.wake(1s));
  driver.all(Round{4}, queued(30s, 5), 1s, 3);
  EXPECT_EQ(driver.due(1s), 1250ms);
  test::take(driver.out);
  EXPECT_TRUE(driver.wait.on_subscribed(node_at(1), true, driver.out));
  EXPECT_EQ(test::take(driver.out),
            (test::Lines{"send {1} round=4 enter token=7 ttl=4000ms heartbeat=4 arrival=5"}));
}

TEST(QueueWait, AsksForTheWholeTtlWhileRepliesTakeASecond) {  // L10
  WaitDriver driver(3);
  driver.wait = QueueWait({.nodes = 3, .key_ttl = 4s, .soon = true, .slow_key_ttl = 30s}, test::token(7),
                          kNoFencing, NodeSet::first(3), Round{3}, test::at(0us), driver.out);
  EXPECT_EQ(driver.due(0us), 1s) << "no heartbeat is sent early before a majority has answered";
  ASSERT_TRUE(driver.wake(1s));
  EXPECT_EQ(driver.last().ttl, 30s);
  EXPECT_EQ(driver.last().stay, 30s);
  driver.all(Round{3}, test::granted(), 3s, 3);
  EXPECT_EQ(driver.wait.outcome(), Outcome::waiting) << "these votes would expire before their extension";
  driver.all(Round{4}, test::granted(), 4s, 3);
  ASSERT_EQ(driver.wait.outcome(), Outcome::won);
  EXPECT_EQ(driver.end(), 31s - drift(30s));
}

TEST(QueueWait, ANodeThatIsDownDoesNotMakeTheOthersLookFast) {  // L10
  WaitDriver driver(3);
  driver.reply(0, Round{3}, test::not_connected(), 0us);
  driver.reply(1, Round{3}, queued(30s, 5), 1ms);
  driver.reply(2, Round{3}, queued(30s, 5), 900ms);
  EXPECT_EQ(driver.wait.round_trip(), 900ms);
}

TEST(QueueWait, SlowNodesGetTimeToStoreTheFencingToken) {  // L10
  WaitDriver driver(3, true);
  driver.reply(0, Round{3}, test::counted(70), 900ms);
  driver.reply(1, Round{3}, test::counted(90), 900ms);
  EXPECT_FALSE(driver.wake(1799ms));
  driver.reply(0, Round{4}, test::counted(90), 1800ms);
  EXPECT_EQ(driver.wait.outcome(), Outcome::won);
}

TEST(QueueWait, AsksForShortKeysAgainOnceRepliesAreFast) {  // L5
  WaitDriver driver(3);
  driver.wait = QueueWait({.nodes = 3, .key_ttl = 4s, .slow_key_ttl = 30s, .round_trip = 1s}, test::token(7),
                          kNoFencing, NodeSet::first(3), Round{3}, test::at(0us), driver.out);
  EXPECT_EQ(driver.last().ttl, 30s);
  driver.all(Round{3}, queued(30s, 5), 999ms, 2);
  ASSERT_TRUE(driver.wake(1s));
  EXPECT_EQ(driver.last().ttl, 4s);
  EXPECT_EQ(driver.last().stay, 4s);
}

// Otherwise the clients of a frozen host would be handed the lock one after the other.
TEST(QueueWait, AnEntryFarBackLastsNoLongerThanTheFirst) {  // L5
  WaitDriver driver(3);
  driver.all(Round{3}, queued(30s, 5, 80), 1ms, 3);
  EXPECT_EQ(driver.due(1ms), 1s) << "the nodes do not know its arrival yet";
  ASSERT_TRUE(driver.wake(1s));
  driver.all(Round{4}, queued(29s, 5, 80), 1001ms, 3);
  EXPECT_EQ(driver.last().stay, 4s);
  EXPECT_EQ(driver.due(1001ms), 4s);
  ASSERT_TRUE(driver.wake(4s));
  driver.all(Round{5}, queued(26s, 5, 16), 4001ms, 3);
  EXPECT_EQ(driver.due(4001ms), 6s);
}

TEST(QueueWait, AsksWhenAMajorityOfTheHoldersKeysHasExpired) {
  WaitDriver driver(3);
  driver.reply(0, Round{3}, queued(100ms, 5, 2), 1ms);
  driver.reply(1, Round{3}, queued(200ms, 5, 2), 1ms);
  driver.reply(2, Round{3}, queued(900ms, 5, 2), 1ms);
  EXPECT_EQ(driver.due(1ms), 1ms + 200ms + 1ms + 4ms) << "two clients are before us, and ask 2 ms apart";
}

TEST(QueueWait, NamesItsArrivalOnceAMajorityHasToldIt) {
  WaitDriver driver(5);
  driver.reply(0, Round{3}, queued(30s, 900), 1ms);
  driver.reply(1, Round{3}, queued(30s, 50), 1ms);
  EXPECT_EQ(driver.wait.arrival(), kNoArrival);
  driver.reply(2, Round{3}, queued(30s, 60), 1ms);
  EXPECT_EQ(driver.wait.arrival(), 60);
  driver.wake(1s);
  driver.reply(3, Round{4}, queued(30s, 10), 1001ms);
  EXPECT_EQ(driver.wait.arrival(), 60) << "it does not change any more";
}

TEST(QueueWait, WinsWithAFencingTokenThatAMajorityHasStored) {  // S5
  WaitDriver alike(3, true);
  EXPECT_EQ(test::take(alike.out).front(),
            "send {0,1,2} round=3 enter token=7 ttl=4000ms heartbeat=3 fencing=1000");
  alike.hand_over(0, Round{3}, 1ms, test::counted(70));
  alike.hand_over(1, Round{3}, 1ms);  // a vote without a fencing counter does not count
  EXPECT_EQ(alike.wait.outcome(), Outcome::waiting);
  alike.hand_over(2, Round{3}, 1ms, test::counted(70));
  ASSERT_EQ(alike.wait.outcome(), Outcome::won);
  EXPECT_EQ(alike.wait.fencing(), 70);

  WaitDriver apart(3, true);
  test::take(apart.out);
  apart.hand_over(0, Round{3}, 1ms, test::counted(70));
  apart.hand_over(1, Round{3}, 1ms, test::counted(90));
  EXPECT_EQ(apart.wait.outcome(), Outcome::waiting);
  EXPECT_EQ(test::take(apart.out), (test::Lines{"send {0} round=4 raise token=7 fencing=90"}));
  EXPECT_TRUE(apart.wait.raised_in(Round{4}));
  apart.reply(0, Round{4}, test::counted(80), 2ms);
  EXPECT_EQ(apart.wait.outcome(), Outcome::waiting) << "not enough";
  apart.reply(0, Round{4}, test::counted(90), 3ms);
  ASSERT_EQ(apart.wait.outcome(), Outcome::won);
  EXPECT_EQ(apart.wait.fencing(), 90);
}

TEST(QueueWait, ARaiseWithoutAnAnswerIsRepeated) {  // L5
  WaitDriver driver(3, true);
  driver.hand_over(0, Round{3}, 1ms, test::counted(70));
  driver.hand_over(1, Round{3}, 1ms, test::counted(90));
  driver.reply(0, Round{4}, test::disconnected(), 2ms);
  ASSERT_TRUE(driver.wake(1s));
  test::take(driver.out);
  driver.reply(0, Round{5}, test::counted(70), 1001ms);
  EXPECT_EQ(test::take(driver.out), (test::Lines{"send {0} round=6 raise token=7 fencing=90"}));
}

// A client wins only if a majority stores the same fencing token. Nodes whose clocks are too far apart never
// do that. The client must not keep their keys for ever, since that would block everybody.
TEST(QueueWait, GivesUpKeysWhoseFencingCountersCannotBeRaised) {  // L5
  WaitDriver driver(3, true);
  driver.all(Round{3}, queued(30s, 5), 1ms, 3);
  driver.hand_over(0, Round{3}, 10ms, test::counted(70));
  driver.hand_over(1, Round{3}, 10ms, test::counted(90));
  for (Micros now = 100ms; now < 2000ms; now += 100ms) {
    if (driver.wake(now)) {
      const Round heartbeat = driver.wait.last_round();
      driver.reply(0, heartbeat, test::counted(70), now + 1ms);
      driver.reply(1, heartbeat, test::counted(90), now + 1ms);
    }
    ASSERT_EQ(driver.wait.outcome(), Outcome::waiting);
  }
  EXPECT_LE(driver.due(2000ms), 2010ms);
  driver.wake(2010ms);
  EXPECT_EQ(driver.wait.outcome(), Outcome::back_off);
}

TEST(QueueWait, VotesAreRenewedBeforeTheyEnd) {  // L5
  WaitDriver driver(3, false, kNoArrival, 600ms);
  driver.all(Round{3}, queued(30s, 5), 1ms, 3);
  EXPECT_EQ(driver.due(1ms), 1s);
  driver.hand_over(0, Round{3}, 200ms);
  for (Micros now = 201ms; now < 1s; now += 1ms) {
    if (!driver.wake(now)) continue;
    driver.reply(0, driver.wait.last_round(), test::granted(), now);
    EXPECT_LE(driver.due(now), now + 300ms);
  }
  EXPECT_EQ(driver.wait.outcome(), Outcome::waiting);
}

TEST(QueueWait, FreeKeysAloneShowNoRival) {  // L13
  WaitDriver unopposed(3);
  unopposed.all(Round{3}, test::free_key(5), 1ms, 3);
  EXPECT_FALSE(unopposed.wait.has_met_rival());

  WaitDriver opposed(3);
  opposed.all(Round{3}, test::free_key(5), 1ms, 2);
  opposed.reply(2, Round{3}, queued(30s, 5), 1ms);
  EXPECT_TRUE(opposed.wait.has_met_rival());
}

}  // namespace
}  // namespace redlock::core
