// A core::Session in the wait queue: how it enters, wins, gives keys back and ends. A session is one call for
// a lock, and each of its attempts has a new token. Tags such as `// L5` name rules of
// docs/internals/protocol.md.
#include <gtest/gtest.h>

#include "tests/lock/core/session/session_driver.h"

namespace redlock::core {
namespace {

using namespace std::chrono_literals;
using test::held;
using test::Lines;
using test::SessionDriver;
using Phase = Session::Phase;

Session::Setup setup(Millis ttl = 10s) {
  Session::Setup setup;
  setup.nodes = 3;
  setup.ttl = ttl;
  setup.queue = true;
  setup.max_ttl = 30s;
  return setup;
}

struct QueueDriver : SessionDriver {
  explicit QueueDriver(const Session::Setup& setup) : SessionDriver(setup) {
    subscribed = NodeSet::first(setup.nodes);
  }

  // A majority refuses the first attempt at 1 ms. Then the session waits in the queue with token 2. Its first
  // request there is round 2.
  Lines refused() {
    begin();
    attempt();
    now = 1ms;
    reply(0, held());
    Lines lines = reply(1, held());
    attempt();
    for (int i = 0; i < 3; ++i) reply(i, queued());
    return lines;
  }
  static Reply queued(bool after = false) {
    Reply reply = held(30s);
    reply.arrival = 5;
    reply.after = after;
    reply.holder = reply.after ? 2 : 1;
    return reply;
  }
  Lines hand_over(int node, std::uint64_t to, Round heartbeat, const Reply& vote = test::granted()) {
    Event event;
    event.kind = EventKind::hand_over;
    event.node = node_at(node);
    event.token = test::token(to);
    event.round = heartbeat;
    event.reply = vote;
    return step(event);
  }
};

TEST(SessionQueue, ACallOnSlowNodesAsksForAKeyWithItsWholeTtl) {  // L10
  QueueDriver driver(setup());
  driver.begin();
  driver.attempt();
  driver.now = 2s;
  driver.reply(0, held());
  driver.reply(1, held());
  EXPECT_EQ(driver.attempt(), (Lines{"send {0,1,2} round=2 enter token=2 ttl=10000ms heartbeat=2"}));
}

TEST(SessionQueue, ARefusedCallQueuesUnderAFreshToken) {
  QueueDriver driver(setup());
  driver.begin();
  driver.attempt();
  driver.now = 1ms;
  driver.reply(0, test::granted());
  driver.reply(1, held());
  EXPECT_EQ(driver.reply(2, held()), (Lines{"clean remove token=1 touched={0} broken={}", "want_attempt"}));
  EXPECT_EQ(driver.attempt(), (Lines{"send {0,1,2} round=2 enter token=2 ttl=4000ms heartbeat=2"}));
  EXPECT_EQ(driver.session.phase(), Phase::queued);
  EXPECT_TRUE(driver.session.waits_in_queue());
}

TEST(SessionQueue, AHandOverThatArrivesAfterTheWinCanBeRenewed) {  // L7
  QueueDriver driver(setup());
  driver.refused();
  for (int node = 0; node < 3; ++node) driver.hand_over(node, 2, Round{2});
  const Instant before = driver.session.valid_until();
  driver.extend(10s);
  const Reply renewal = test::renewable();
  driver.reply(1, renewal);
  driver.reply(2, renewal);
  EXPECT_GT(elapsed(before, driver.session.valid_until()), 5s);
}

// The callers in the process report this obstacle at their deadlines.
TEST(SessionQueue, ARequestThatStartsInTheQueueBlamesTheNodesOnlyIfTheyFail) {
  QueueDriver driver(setup());
  driver.step({.kind = EventKind::begin, .contended = true});
  driver.attempt();
  EXPECT_EQ(driver.session.obstacle(), std::nullopt);
  for (int node = 0; node < 2; ++node) driver.reply(node, {ReplyKind::unknown, Cause::not_connected});
  EXPECT_EQ(driver.session.obstacle(), Obstacle{ErrorCode::no_quorum});
}

TEST(SessionQueue, QueuesAtOnceIfOthersAreKnownToWait) {
  QueueDriver driver(setup());
  driver.step({.kind = EventKind::begin, .contended = true});
  EXPECT_EQ(driver.attempt(), (Lines{"send {0,1,2} round=1 enter token=1 ttl=4000ms heartbeat=1"}));
  driver.reply(0, test::granted());
  EXPECT_EQ(driver.reply(2, test::granted()).front().substr(0, 7), "granted");
  EXPECT_TRUE(driver.session.queue_was_empty());
}

// A single try is a call that does not wait if another client has the lock. So it begins with an attempt,
// even if other clients are known to wait in the queue.
TEST(SessionQueue, ASingleTryMakesAnAttemptFirst) {  // L2
  Session::Setup once = setup();
  once.mode = CallMode::try_lock;
  QueueDriver driver(once);
  driver.step({.kind = EventKind::begin, .contended = true});
  driver.attempt();
  EXPECT_EQ(driver.session.phase(), Phase::attempting);
}

// Another program has stored data under the lock's key, so nobody can get the lock. In an attempt, this looks
// as if a client held the lock. Only the answers to a request for the wait queue show the real cause,
// `wrong_type`. The call must end as soon as a majority has given it.
TEST(SessionQueue, ASingleTryDoesNotWaitForKeysOfOtherPrograms) {
  Session::Setup once = setup();
  once.mode = CallMode::try_lock;
  QueueDriver driver(once);
  driver.begin();
  driver.attempt();
  driver.now = 1ms;
  driver.reply(0, test::granted());
  driver.reply(1, held());
  driver.reply(2, held());
  driver.attempt();
  ASSERT_EQ(driver.session.phase(), Phase::queued);
  driver.reply(1, test::failed(Cause::wrong_type));
  EXPECT_EQ(driver.session.phase(), Phase::queued);
  driver.reply(2, test::failed(Cause::wrong_type));
  EXPECT_EQ(driver.session.phase(), Phase::ended);
  EXPECT_EQ(driver.last.back().error, ErrorCode::no_quorum);
}

TEST(SessionQueue, AMajorityOfHandOversIsTheLock) {  // S2
  QueueDriver driver(setup());
  driver.refused();
  driver.now = 500ms;
  EXPECT_EQ(driver.hand_over(0, 2, Round{2}), Lines{});
  EXPECT_EQ(driver.hand_over(1, 1, Round{2}), Lines{}) << "the session has given that token up";
  EXPECT_EQ(driver.session.phase(), Phase::queued);
  const Lines lines = driver.hand_over(2, 2, Round{2});
  ASSERT_EQ(lines.size(), 1U);
  EXPECT_EQ(driver.session.phase(), Phase::held);
  EXPECT_EQ(driver.session.valid_until(), test::at(1ms + 4s - 42ms)) << "from T0 of the heartbeat";
  EXPECT_FALSE(driver.session.waits_in_queue());
}

TEST(SessionQueue, TheFirstExtensionComesSoonAfterAHandOver) {
  QueueDriver driver(setup());
  driver.refused();
  driver.hand_over(0, 2, Round{2});
  driver.hand_over(1, 2, Round{2});
  EXPECT_EQ(driver.deadline(), 1ms + 250ms);
  const Lines lines = driver.wake_at(1ms + 250ms);
  EXPECT_EQ(lines, (Lines{"send {0,1,2} round=3 extend token=2 ttl=10000ms heal"}));
}

TEST(SessionQueue, AKeyThatArrivesWithLessThanHalfItsTtlIsExtendedAtOnce) {  // L9
  for (const Micros left : {1500ms, 1499ms}) {
    QueueDriver driver(setup(3s));
    driver.refused();
    driver.hand_over(0, 2, Round{2});
    driver.now = 1ms + 3s - 32ms - left;
    driver.hand_over(1, 2, Round{2});
    ASSERT_EQ(driver.session.phase(), Phase::held);
    EXPECT_EQ(driver.deadline(), driver.now + (left == 1500ms ? 500ms : 0ms));
  }
}

TEST(SessionQueue, WithoutAWatchdogTheKeysAreExtendedToAFullTtlFirst) {
  Session::Setup alone = setup();
  alone.watchdog = false;
  QueueDriver driver(alone);
  driver.refused();
  driver.now = 900ms;
  driver.hand_over(0, 2, Round{2});
  EXPECT_EQ(driver.hand_over(1, 2, Round{2}),
            (Lines{"send {0,1,2} round=3 extend token=2 ttl=10000ms heal"}));
  EXPECT_EQ(driver.session.phase(), Phase::confirming);
  EXPECT_EQ(driver.hand_over(2, 2, Round{2}), Lines{});
  driver.reply(0, test::granted());
  EXPECT_EQ(driver.reply(1, test::granted()).front().substr(0, 7), "granted");
  EXPECT_EQ(driver.session.valid_until(), test::at(900ms + 10s - 102ms));
}

// A lease from the wait queue is valid for almost 4 s, and the watchdog extends it after a third of that. If
// less than the caller's minimum might be left by then, the session extends the keys before it grants the
// lease. This is the phase `confirming`.
TEST(SessionQueue, TheMinimumValidityIsLeftWhenTheFirstExtensionComes) {
  for (const auto& [asked, phase] : {std::pair{1s, Phase::held}, std::pair{3s, Phase::confirming}}) {
    Session::Setup picky = setup();
    picky.min_validity = asked;
    QueueDriver driver(picky);
    driver.refused();
    driver.hand_over(0, 2, Round{2});
    driver.hand_over(1, 2, Round{2});
    EXPECT_EQ(driver.session.phase(), phase) << asked.count() << " s of not quite four";
  }
}

TEST(SessionQueue, QueuesAgainIfTheKeysCannotBeExtended) {
  Session::Setup picky = setup();
  picky.min_validity = 5s;
  QueueDriver driver(picky);
  driver.refused();
  driver.hand_over(0, 2, Round{2});
  driver.hand_over(1, 2, Round{2});
  ASSERT_EQ(driver.session.phase(), Phase::confirming);
  driver.reply(0, held());
  EXPECT_EQ(driver.reply(1, held()),
            (Lines{"clean hand_over token=2 touched={0,1,2} broken={}", "want_attempt"}));
  EXPECT_EQ(driver.attempt(), (Lines{"send {0,1,2} round=4 enter token=3 ttl=4000ms heartbeat=4 arrival=5"}));
}

TEST(SessionQueue, GivesBackAndWaitsOnAtItsPositionUnderANewToken) {  // L5
  QueueDriver driver(setup());
  driver.refused();
  driver.hand_over(0, 2, Round{2});
  driver.wake_at(driver.deadline());
  driver.reply(0, test::granted());
  driver.reply(1, test::timed_out());
  EXPECT_EQ(driver.reply(2, QueueDriver::queued(true)),
            (Lines{"clean hand_over token=2 touched={0,1,2} broken={}", "want_attempt"}));
  driver.attempt();
  EXPECT_EQ(driver.hand_over(0, 2, Round{3}), Lines{});
  EXPECT_EQ(driver.hand_over(1, 2, Round{3}), Lines{});
  EXPECT_EQ(driver.session.phase(), Phase::queued) << "messages for the old token do not count";
}

TEST(SessionQueue, ACancelledOrExpiredWaitLeavesTheQueue) {  // L2, L3
  QueueDriver cancels(setup());
  cancels.refused();
  EXPECT_EQ(cancels.cancel(),
            (Lines{"clean hand_over token=2 touched={0,1,2} broken={}", "failed cancelled"}));
}

// A node lost the holder's key in a restart, and gave the free key to us. The holder will set its key again.
// So when we give up, the next client in the queue must not get the key.
TEST(SessionQueue, GivingUpHandsOnNoKeyThatMayBeTheHolders) {  // L5
  QueueDriver driver(setup());
  driver.refused();
  driver.hand_over(2, 2, Round{2});
  driver.wake_at(driver.deadline());
  for (int node = 0; node < 2; ++node) driver.reply(node, QueueDriver::queued());
  driver.reply(2, test::granted());
  ASSERT_EQ(driver.session.phase(), Phase::queued);
  EXPECT_EQ(driver.cancel(), (Lines{"clean withdraw token=2 touched={0,1,2} broken={}", "failed cancelled"}));
}

TEST(SessionQueue, WithoutSubscriptionsItPausesAfterGivingBack) {  // L5
  QueueDriver driver(setup());
  driver.subscribed = NodeSet::of(node_at(0));
  driver.refused();
  EXPECT_EQ(driver.deadline(), 251ms) << "it asks more often while too few subscriptions work";
  driver.hand_over(0, 2, Round{2});
  driver.wake_at(driver.deadline());
  driver.reply(0, test::granted());
  driver.reply(1, test::timed_out());
  EXPECT_EQ(driver.reply(2, QueueDriver::queued(true)),
            Lines{"clean hand_over token=2 touched={0,1,2} broken={}"});
  EXPECT_EQ(driver.session.phase(), Phase::backing_off);
  EXPECT_TRUE(driver.session.waits_in_queue());
  EXPECT_EQ(driver.deadline(), driver.now + 250ms);
  EXPECT_EQ(driver.wake_at(driver.deadline()), Lines{"want_attempt"});
  EXPECT_EQ(driver.attempt(), (Lines{"send {0,1,2} round=4 enter token=3 ttl=4000ms heartbeat=4 arrival=5"}));
}

TEST(SessionQueue, HandsOnKeysThatDoNotCountAndThenPauses) {  // L5
  QueueDriver driver(setup());
  driver.refused();
  driver.wake_at(1s + 1ms);
  Reply reply = test::granted();
  reply.reject(Cause::own_clock);
  driver.reply(0, reply);
  EXPECT_EQ(driver.reply(1, reply), Lines{"clean hand_over token=2 touched={0,1,2} broken={}"});
  EXPECT_EQ(driver.session.obstacle(), Obstacle{ErrorCode::settling});
  EXPECT_EQ(driver.session.phase(), Phase::backing_off);
  driver.wake_at(driver.deadline());
  EXPECT_EQ(driver.attempt(), (Lines{"send {0,1,2} round=4 enter token=3 ttl=4000ms heartbeat=4"}))
      << "it names no arrival, so it joins the end of the queue";
}

TEST(SessionQueue, InvalidateDropsTheVotes) {  // S2
  QueueDriver driver(setup());
  driver.refused();
  driver.hand_over(0, 2, Round{2});
  EXPECT_EQ(driver.step({.kind = EventKind::invalidate}).back(), "want_attempt");
  driver.attempt();
  driver.hand_over(1, 2, Round{2});
  EXPECT_EQ(driver.session.phase(), Phase::queued);
}

TEST(SessionQueue, AHopelessErrorEndsTheWait) {
  Reply foreign = test::granted();  // the nodes grant the key, but belong to another deployment
  foreign.reject(Cause::mismatch);
  for (const Reply& reply : {test::failed(Cause::mismatch), foreign}) {
    QueueDriver driver(setup());
    driver.refused();
    driver.wake_at(1s + 1ms);
    driver.reply(0, reply);
    EXPECT_EQ(driver.reply(1, reply),
              (Lines{"clean hand_over token=2 touched={0,1,2} broken={}", "failed invalid"}));
    EXPECT_EQ(driver.session.phase(), Phase::ended);
  }
}

TEST(SessionQueue, RetriesWithoutTheQueueWhereItIsNotPermitted) {
  QueueDriver driver(setup());
  driver.begin();
  driver.attempt();
  driver.reply(0, held());
  driver.reply(1, held());
  driver.attempt();
  driver.reply(0, test::failed(Cause::permission));
  EXPECT_EQ(driver.reply(1, test::failed(Cause::permission)),
            Lines{"clean hand_over token=2 touched={0,1,2} broken={}"})
      << "part of the script may have run";
  EXPECT_FALSE(driver.session.waits_in_queue());
  EXPECT_EQ(driver.wake_at(driver.deadline()), Lines{"want_attempt"});
  EXPECT_EQ(driver.attempt(), (Lines{"send {0,1,2} round=3 acquire token=3 ttl=10000ms time_left"}));
  driver.reply(0, held());
  driver.reply(1, held());
  EXPECT_EQ(driver.session.phase(), Phase::backing_off);
  EXPECT_EQ(driver.session.votes().vote(node_at(0)), Vote::refused)
      << "of this attempt, not of the wait before";
  driver.wake_at(driver.deadline());
  driver.attempt();
  driver.reply(0, test::failed(Cause::permission));
  EXPECT_EQ(driver.reply(1, test::failed(Cause::permission)).back(), "failed denied");
}

TEST(SessionQueue, AsksANodeAgainOnceItsSubscriptionWorks) {
  QueueDriver driver(setup());
  driver.subscribed.remove(node_at(1));
  driver.refused();
  const Event up{.kind = EventKind::subscribed, .node = node_at(1), .subscribed = true};
  EXPECT_EQ(driver.step(up), (Lines{"send {1} round=2 enter token=2 ttl=4000ms heartbeat=2"}));
  EXPECT_EQ(driver.step(up), Lines{});
}

TEST(SessionQueue, HandsOnTheKeysOfALostLease) {  // L5
  QueueDriver driver(setup());
  driver.hold();
  driver.wake_at(20s);
  EXPECT_EQ(driver.session.phase(), Phase::ended);
  ASSERT_FALSE(driver.last.empty());
  EXPECT_EQ(test::text_of(driver.last.back()), "clean hand_over token=1 touched={0,1,2} broken={}");
}

}  // namespace
}  // namespace redlock::core
