// How the votes of an attempt, a wait in the queue or an adoption become a lease. Tags such as `// S2` name
// rules of docs/internals/protocol.md.
#include <gtest/gtest.h>

#include "tests/lock/core/session/waiting_call.h"

namespace redlock::core {
namespace {

using namespace std::chrono_literals;
using test::at;
using test::granted;
using test::Lines;
using test::WaitingCall;
using test::with_queue;
using Phase = Session::Phase;

// Has won the votes of nodes 0 and 1 at time 0, and extends their keys in round 3.
struct ConfirmingCall : WaitingCall {
  explicit ConfirmingCall(Millis min_validity = 5s)
      : WaitingCall({.nodes = 3, .ttl = 10s, .min_validity = min_validity, .queue = true}) {
    join();
    answer({granted(), granted()});
  }
};

// The nodes answer a heartbeat at once, and hand their keys over `delay` after it.
void hand_over_after(WaitingCall& call, Micros delay) {
  call.join();
  call.answer({test::queued(30s, 5), test::queued(30s, 5)});
  call.now = delay;
  for (const Node node : {test::kA, test::kB}) {
    call.step({.kind = EventKind::hand_over,
               .node = node,
               .round = Round{2},
               .reply = granted(),
               .token = test::token(2)});
  }
}

LiveVotes live_until(NodeSet nodes, Micros end) {
  return {nodes, at(end)};
}

TEST(SessionGrant, AnAttemptPassesItsPermitAndVotesToTheLease) {  // S10
  WaitingCall call({.nodes = 3, .ttl = 10s, .max_ttl = 30s, .sharing = permits(4)});
  call.begin();
  call.attempt();
  call.answer({test::permit_vote(2), test::permit_vote(2)});
  EXPECT_TRUE(call.session.live_votes() == live_until(test::nodes({0, 1}), test::kEnd));
  EXPECT_EQ(call.extend(10s), Lines{"send {0,1,2} round=2 extend token=1 ttl=10000ms heal share=2"});
}

TEST(SessionGrant, AnAdoptionPassesItsPermitAndVotesToTheLease) {  // S10
  WaitingCall call;
  call.step({.kind = EventKind::adopt, .token = test::token(7)});
  EXPECT_EQ(call.session.write_set().ttl(), 30s) << "the former holder may have used max_ttl";
  call.answer({test::permit_vote(2), test::permit_vote(2)});
  EXPECT_TRUE(call.session.live_votes() == live_until(test::nodes({0, 1}), test::kEnd));
  EXPECT_EQ(call.deadline(), 3333333us);
  EXPECT_EQ(call.extend(10s), Lines{"send {0,1,2} round=2 extend token=7 ttl=10000ms heal share=2"});
}

TEST(SessionGrant, AWaitPassesItsPermitAndFencingTokensToTheLease) {  // S5, S10
  Acquisition call(
      {.nodes = 1, .ttl = 10s, .queue = true, .fenced = true, .max_ttl = 30s, .sharing = permits(4)});
  Reply vote = test::permit_vote(2, 70);
  vote.skipped = 5;
  Actions out;
  call.step({.kind = EventKind::begin, .contended = true}, at(0us), out);
  call.step({.kind = EventKind::attempt, .token = test::token(1)}, at(0us), out);
  call.step({.kind = EventKind::reply, .round = Round{1}, .reply = vote}, at(1ms), out);
  ASSERT_EQ(call.state(), Acquisition::State::won);
  EXPECT_EQ(call.claim().share, Share{2});
  EXPECT_EQ(call.claim().fencing, 70);
  EXPECT_EQ(call.claim().fencing_range, (FencingRange{65, 70}));
}

TEST(SessionGrant, TheFirstExtensionComesAfterAThirdOfAShortValidity) {
  WaitingCall full_ttl(with_queue(3, 4s));
  hand_over_after(full_ttl, 958ms);
  EXPECT_EQ(full_ttl.deadline(), 958ms + 1s);
  WaitingCall late;
  hand_over_after(late, 1958ms);
  EXPECT_EQ(late.deadline(), 1958ms + 250ms);
}

TEST(SessionGrant, VotesThatEndWithinTheSignalMarginAreAskedForAgain) {  // L4
  for (const bool watchdog : {true, false}) {
    Session::Setup setup = with_queue();
    setup.watchdog = watchdog;
    WaitingCall call(setup);
    hand_over_after(call, 3956ms);
    ASSERT_EQ(call.session.phase(), Phase::queued);
    EXPECT_EQ(call.wake_at(3956ms),
              Lines{"send {0,1,2} round=3 enter token=2 ttl=4000ms heartbeat=3 arrival=5"});
  }
}

TEST(SessionConfirm, IsNeededUnlessHalfOfTheValidityExceedsTheMinimum) {
  EXPECT_EQ(ConfirmingCall(1978ms).session.phase(), Phase::held);
  EXPECT_EQ(ConfirmingCall(1979ms).session.phase(), Phase::confirming);
}

TEST(SessionConfirm, TheLeaseRestsOnTheVotesOfTheExtension) {  // S2
  ConfirmingCall call;
  EXPECT_EQ(call.session.write_set().ttl(), 10s);
  call.reply(1, granted());
  call.reply(2, granted());
  ASSERT_EQ(call.session.phase(), Phase::held);
  EXPECT_TRUE(call.session.live_votes() == live_until(test::nodes({1, 2}), test::kEnd));
  EXPECT_EQ(call.deadline(), 3333333us);
}

TEST(SessionConfirm, QueuesAgainIfTheExtensionLeavesTooLittleValidity) {
  ConfirmingCall call(9s);
  call.now = 1s;
  EXPECT_EQ(call.answer({granted(), granted()}),
            (Lines{"clean hand_over token=2 touched={0,1,2} broken={}", "want_attempt"}));
}

TEST(SessionConfirm, QueuesAgainIfNoMajorityAnswersBeforeTheVotesExpire) {  // S2
  ConfirmingCall call;
  EXPECT_EQ(call.deadline(), 3958ms);
  EXPECT_EQ(call.wake_at(3958ms),
            (Lines{"clean hand_over token=2 touched={0,1,2} broken={}", "want_attempt"}));
  EXPECT_TRUE(call.session.was_held());
}

TEST(SessionConfirm, AsksFailedNodesAgain) {  // L3, L10
  ConfirmingCall call;
  call.answer({test::disconnected(), test::disconnected()});
  EXPECT_EQ(call.wake_at(call.deadline()), Lines{"send {0,1} round=3 extend token=2 ttl=10000ms heal"});
  EXPECT_EQ(call.session.write_set().last_send(), at(call.now));
}

TEST(SessionConfirm, HandsTheKeysOnIfItIsCancelledOrInvalidated) {  // S2, L3
  const std::string clean = "clean hand_over token=2 touched={0,1,2} broken={}";
  EXPECT_EQ(ConfirmingCall().cancel(), (Lines{clean, "failed cancelled"}));
  EXPECT_EQ(ConfirmingCall().step({.kind = EventKind::invalidate}), (Lines{clean, "want_attempt"}));
}

}  // namespace
}  // namespace redlock::core
