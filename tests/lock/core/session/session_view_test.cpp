// What a session tells its driver in each phase.
#include <gtest/gtest.h>

#include "tests/lock/core/session/waiting_call.h"

namespace redlock::core::test {
namespace {

TEST(SessionView, AWaiterOwnsOnlyTheRoundsOfItsCurrentToken) {
  Session::Setup setup = with_queue();
  setup.watchdog = false;
  WaitingCall call(setup);
  call.join(5);
  EXPECT_FALSE(call.session.concerned_by(Round{1}));
  EXPECT_TRUE(call.session.concerned_by(Round{2}));
  EXPECT_EQ(call.session.suspended(kStart), 0s);
  call.now = 900ms;
  call.answer({granted(), granted()});
  ASSERT_EQ(call.session.phase(), Session::Phase::confirming);
  EXPECT_TRUE(call.session.concerned_by(Round{2}));
  call.cancel();
  EXPECT_FALSE(call.session.waits_in_queue());
}

TEST(SessionView, ACallKeepsItsPositionBeforeItJoinsTheQueue) {
  WaitingCall call;
  call.step({.kind = EventKind::begin, .arrival = 5, .contended = true});
  EXPECT_EQ(call.session.arrival(), 5);
}

TEST(SessionView, ALeaseThatNeverWaitedKnowsNothingOfTheQueue) {
  WaitingCall call;
  call.hold();
  EXPECT_TRUE(call.session.concerned_by(Round{1}));
  EXPECT_EQ(call.session.obstacle(), std::nullopt);
  EXPECT_EQ(call.session.arrival(), kNoArrival);
  EXPECT_FALSE(call.session.queue_was_empty());
  EXPECT_EQ(call.session.t0_of(Round{1}), std::nullopt);
}

TEST(SessionView, OnlyAnExtensionAfterTheAdoptionCanFail) {
  WaitingCall call;
  call.step({.kind = EventKind::adopt, .token = token(7)});
  EXPECT_TRUE(call.session.adopted());
  EXPECT_TRUE(call.session.concerned_by(Round{1}));
  call.answer({timed_out(), timed_out()});
  EXPECT_FALSE(call.session.fails_to_extend());
  for (int round = 0; round < 3 && !call.session.was_held(); ++round)
    call.answer({granted(), granted(), granted()});
  call.extend(10s);
  call.answer({timed_out(), timed_out()});
  EXPECT_TRUE(call.session.fails_to_extend());
}

TEST(SessionView, AMajorityIsLackingOnlyWhileTheCallAsks) {
  WaitingCall call;
  call.begin();
  call.attempt();
  EXPECT_FALSE(call.session.lacks_majority());
  call.answer({timed_out(), timed_out()});
  EXPECT_TRUE(call.session.lacks_majority());
  call.cancel();
  EXPECT_FALSE(call.session.lacks_majority());
}

}  // namespace
}  // namespace redlock::core::test
