// What a core::Session sends when it joins the wait queue, and what it remembers when it joins again under a
// new token. Tags such as `// L5` name rules of docs/internals/protocol.md.
#include <gtest/gtest.h>

#include "tests/lock/core/session/waiting_call.h"

namespace redlock::core {
namespace {

using namespace std::chrono_literals;
using test::at;
using test::granted;
using test::kNothing;
using test::Lines;
using test::WaitingCall;
using test::with_queue;
using Phase = Session::Phase;
using test::not_connected;
using test::queued;

TEST(SessionJoin, ACallWithoutAQueueMakesAnAttemptAlthoughOthersWait) {
  WaitingCall call(test::nodes(3));
  call.step({.kind = EventKind::begin, .contended = true});
  call.attempt();
  EXPECT_EQ(call.session.phase(), Phase::attempting);
}

TEST(SessionJoin, TheFirstHeartbeatDescribesTheCall) {
  Session::Setup setup = with_queue();
  setup.fenced = true;
  setup.sharing = Sharing::readers;
  WaitingCall call(setup);
  call.join(50);
  EXPECT_EQ(call.heartbeat().arrival, 50);
  EXPECT_EQ(call.heartbeat().sharing, Sharing::readers);
  EXPECT_EQ(call.heartbeat().max_ttl, 30s);
  EXPECT_NE(call.heartbeat().proposal, kNoFencing);
  EXPECT_FALSE(call.heartbeat().take_free) << "the attempt has shown that there is a holder";
}

TEST(SessionJoin, TakesFreeKeysUnlessTheLockIsKnownToBeHeld) {  // L5
  for (const bool is_held : {false, true}) {
    WaitingCall call;
    call.step({.kind = EventKind::begin, .contended = true, .is_held = is_held});
    call.attempt();
    EXPECT_EQ(call.heartbeat().take_free, !is_held);
  }
}

TEST(SessionJoin, TheNextCallerUsesTheQueueUnlessTheNodesHaveDeniedIt) {
  WaitingCall call;
  call.join();
  call.session.serve(with_queue());
  EXPECT_TRUE(call.session.setup().queue);
  call.answer({test::failed(Cause::permission), test::failed(Cause::permission)});
  call.session.serve(with_queue());
  EXPECT_FALSE(call.session.setup().queue);
}

TEST(SessionJoin, ASingleAttemptOutlastsAnEarlyWakeButDoesNotJoinAgain) {
  WaitingCall call({.nodes = 3, .ttl = 10s, .mode = CallMode::attempt, .queue = true});
  call.step({.kind = EventKind::begin, .contended = true});
  call.attempt();
  EXPECT_EQ(call.wake_at(999ms), kNothing);
  EXPECT_EQ(call.step({.kind = EventKind::invalidate}),
            (Lines{"clean hand_over token=1 touched={0,1,2} broken={}", "failed contended"}));
}

TEST(SessionJoin, ReportsTheVotesOfTheAttemptUntilItHasJoined) {
  WaitingCall call;
  call.begin();
  call.attempt();
  call.answer({test::held(), test::held()});
  EXPECT_EQ(call.session.votes().round(), Round{1});
  EXPECT_EQ(call.wake(), kNothing) << "it has asked for a token already";
  call.attempt();
  EXPECT_EQ(call.session.votes().round(), Round{2});
  call.answer({test::failed(Cause::permission), test::failed(Cause::permission)});
  call.wake_at(call.deadline());
  call.attempt();
  EXPECT_EQ(call.session.votes().round(), Round{3}) << "it continues without the queue";
}

TEST(SessionJoin, EventsOfTheQueueDoNotDisturbAnAttempt) {
  WaitingCall call;
  call.begin();
  call.attempt();
  EXPECT_EQ(call.step({.kind = EventKind::subscribed, .subscribed = true}), kNothing);
  EXPECT_EQ(call.step({.kind = EventKind::invalidate}), kNothing);
  EXPECT_EQ(call.step({.kind = EventKind::precede, .arrival = 40}), kNothing);
  call.answer({test::held(), test::held()});
  call.attempt_at(50);
  EXPECT_EQ(call.heartbeat().arrival, 40);
}

TEST(SessionJoin, MovesOnlyToAnEarlierPosition) {
  WaitingCall call;
  call.join(50);
  call.answer({queued(30s, 50), queued(30s, 50)});
  for (const Arrival arrival : {50, 60}) call.step({.kind = EventKind::precede, .arrival = arrival});
  EXPECT_EQ(call.deadline(), 1s);
  call.step({.kind = EventKind::precede, .arrival = 40});
  call.wake_at(5ms);
  EXPECT_EQ(call.heartbeat().arrival, 40);
}

// The removal of a token is repeated until the keys of its last request must have expired.
TEST(SessionJoin, RecordsEachRequestThatMayLeaveAKey) {  // L3
  WaitingCall call;
  call.subscribed.remove(test::kC);
  call.join();
  EXPECT_EQ(call.session.write_set().ttl(), 4s) << "the attempt had another token";
  const Event subscription{.kind = EventKind::subscribed, .node = test::kC, .subscribed = true};
  for (const Micros now : {100ms, 200ms}) {
    call.wake_at(now);
    call.step(subscription);
    EXPECT_EQ(call.session.write_set().last_send(), at(100ms));
  }
  call.wake_at(1s);
  EXPECT_EQ(call.session.write_set().last_send(), at(1s));
}

TEST(SessionJoin, AWaitingCallOutlastsKeysOfOtherPrograms) {
  WaitingCall call;
  call.join();
  call.answer({test::failed(Cause::wrong_type), test::failed(Cause::wrong_type)});
  EXPECT_EQ(call.session.phase(), Phase::queued);
}

TEST(SessionRejoin, RemembersThatTheNodesAreSlow) {  // L10
  WaitingCall call;
  call.join();
  call.now = 1500ms;
  call.answer({queued(30s, 5), queued(30s, 5)});
  call.step({.kind = EventKind::invalidate});
  call.attempt();
  EXPECT_EQ(call.heartbeat().ttl, 10s);
}

TEST(SessionRejoin, LeavesFreeKeysToAPossibleHolderAndYieldsToItOnlyOnce) {  // L5
  const std::vector replies{not_connected(), granted(), queued(4s, 5, 0, true, 8)};
  WaitingCall call;
  call.subscribed = {};
  call.join();
  EXPECT_EQ(call.answer_while_queued(replies),
            (Lines{"clean hand_over token=2 touched={0,1,2} broken={}", "want_attempt"}))
      << "no pause is needed, since it will not take the key again";
  call.attempt();
  EXPECT_FALSE(call.heartbeat().take_free);
  EXPECT_EQ(call.answer_while_queued(replies).front(), "clean withdraw token=3 touched={0,1,2} broken={}");
}

TEST(SessionRejoin, ClientsWithoutSubscriptionsPauseForDifferentTimes) {  // L5
  WaitingCall call;
  call.subscribed = {};
  call.step({.kind = EventKind::begin, .contended = true});
  call.attempt(250'000 + 1234);
  call.step({.kind = EventKind::invalidate});
  EXPECT_EQ(call.deadline(), 250ms + 1234us);
}

TEST(SessionRejoin, KeepsItsPositionIfItsPermitsDiffer) {  // L5
  Session::Setup setup = with_queue();
  setup.sharing = permits(4);
  WaitingCall call(setup);
  call.join();
  call.answer({queued(30s, 5), queued(30s, 5)});
  call.wake_at(1s);
  EXPECT_EQ(call.answer_while_queued({test::permit_vote(1), test::permit_vote(2)}),
            Lines{"clean hand_over token=2 touched={0,1,2} broken={}"});
  EXPECT_EQ(call.wake_at(call.deadline()), Lines{"want_attempt"});
  call.attempt_at(60);
  EXPECT_EQ(call.heartbeat().arrival, 5);
  EXPECT_TRUE(call.heartbeat().take_free);
}

TEST(SessionRejoin, GoesToTheEndIfItReachesTooFewNodes) {  // L5
  for (const bool sees_holder : {false, true}) {
    WaitingCall call(with_queue(5));
    call.join(50);
    const Reply second = sees_holder ? queued(30s, 50, 0, false, 8) : granted();
    call.answer({granted(), second, not_connected(), not_connected(), not_connected()});
    ASSERT_EQ(call.wake_at(call.deadline()), Lines{"want_attempt"});
    call.attempt_at(60);
    EXPECT_EQ(call.heartbeat().arrival, 60);
    EXPECT_EQ(call.heartbeat().take_free, !sees_holder);
  }
}

}  // namespace
}  // namespace redlock::core
