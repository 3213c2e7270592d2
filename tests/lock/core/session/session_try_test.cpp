// `try_acquire` fails at once if another client holds the lock. If several clients try at the same moment,
// one of them gets it (docs/internals/protocol.md, "Acquire", step 5, and rule L2).
#include <gtest/gtest.h>

#include "tests/lock/core/session/session_driver.h"

namespace redlock::core {
namespace {

using namespace std::chrono_literals;
using test::held;
using test::Lines;
using test::SessionDriver;
using Phase = Session::Phase;

Reply held_by(std::uint64_t holder) {
  Reply reply = held(30s);
  reply.arrival = 5;
  reply.holder = holder;
  return reply;
}

struct Try : SessionDriver {
  explicit Try(bool queue = true)
      : SessionDriver({.nodes = 5, .ttl = 10s, .mode = CallMode::try_lock, .queue = queue, .max_ttl = 30s}) {
    subscribed = NodeSet::first(5);
    begin();
    attempt();
    now = 2ms;
  }
  // One node votes for the call, three refuse, and the fifth does not answer. Then the call waits in the
  // queue under token 2.
  void share_votes() {
    reply(0, test::granted());
    for (int node = 1; node < 3; ++node) reply(node, held());
    EXPECT_EQ(reply(3, held()), (Lines{"clean remove token=1 touched={0,4} broken={}", "want_attempt"}));
    attempt();
    ASSERT_EQ(session.phase(), Phase::queued);
  }
};

TEST(SessionTry, FailsAtOnceIfEveryNodeRefuses) {
  Try call;
  for (int node = 0; node < 4; ++node)
    EXPECT_EQ(call.reply(node, held()), Lines{}) << "the last node may have voted for it";
  EXPECT_EQ(call.reply(4, held()), (Lines{"failed contended"}));
}

TEST(SessionTry, WithoutAVoteItWaitsForSlowNodesForThreeQuartersOfTheTtl) {  // L2
  Try call;
  call.now = 7490ms;
  for (int node = 0; node < 3; ++node) call.reply(node, held());
  EXPECT_EQ(call.deadline(), 7500ms);
  EXPECT_EQ(call.wake_at(7500ms).back(), "failed contended");
}

TEST(SessionTry, RepeatsAFewTimesIfTheGuardDiscardsTheVotes) {  // I3
  const Reply discarded{
      .kind = ReplyKind::granted, .cause = Cause::unverified, .standing = Standing::rejected()};
  Try call;
  for (int repeated = 0; repeated < 3; ++repeated) {
    for (int node = 0; node < 3; ++node) call.reply(node, discarded);
    ASSERT_EQ(call.wake_at(call.deadline()), Lines{"want_attempt"});
    call.attempt();
  }
  for (int node = 0; node < 2; ++node) call.reply(node, discarded);
  EXPECT_EQ(call.reply(2, discarded).back(), "failed no_quorum");
}

TEST(SessionTry, WaitsForALateMajorityForThreeQuartersOfTheTtl) {  // L10
  for (const bool in_time : {true, false}) {
    Try call;
    for (int node = 0; node < 5; ++node) EXPECT_EQ(call.reply(node, test::timed_out()), Lines{});
    while (call.deadline() < 7500ms) ASSERT_EQ(call.wake_at(call.deadline()), Lines{});
    EXPECT_EQ(call.deadline(), 7500ms);
    if (!in_time) {
      EXPECT_EQ(call.wake_at(7500ms).back(), "failed too_slow");
      continue;
    }
    for (int node = 0; node < 3; ++node) call.reply(node, test::granted());
    EXPECT_EQ(call.session.valid_until(), test::at(test::kEnd));
  }
}

TEST(SessionTry, WaitsForLateNodesOnlyWhileEnoughValidityIsLeft) {
  SessionDriver call({.nodes = 1, .ttl = 10s, .min_validity = 9s, .mode = CallMode::try_lock});
  call.begin();
  call.attempt();
  call.reply(0, test::unknown(Cause::connecting));
  call.wake_at(897ms);
  call.reply(0, test::unknown(Cause::connecting));
  EXPECT_EQ(call.deadline(), 898ms);
  EXPECT_EQ(call.wake_at(898ms), Lines{"failed no_quorum"});
}

TEST(SessionTry, AsksANodeAgainUntilItIsConnectedOrKnownToBeDown) {  // L10
  Try call;
  for (int node = 0; node < 2; ++node) call.reply(node, test::granted());
  for (int node = 2; node < 5; ++node) call.reply(node, test::unknown(Cause::connecting));
  EXPECT_EQ(call.deadline(), 5ms);
  EXPECT_EQ(call.wake_at(4ms), Lines{});
  EXPECT_EQ(call.wake_at(5ms), Lines{"send {2,3,4} round=1 acquire token=1 ttl=10000ms"});
  EXPECT_EQ(call.wake_at(10ms), Lines{}) << "a second request would be refused because of the first";
  for (int node = 2; node < 4; ++node) EXPECT_EQ(call.reply(node, test::not_connected()), Lines{});
  EXPECT_EQ(call.reply(4, test::not_connected()).back(), "failed no_quorum");
}

TEST(SessionTry, StartsOverIfItsConnectionsWereClosed) {  // L10
  Try call;
  for (int node = 0; node < 3; ++node) call.reply(node, test::disconnected());
  ASSERT_EQ(call.wake_at(call.deadline()), Lines{"want_attempt"});
  call.attempt();
  for (int node = 0; node < 3; ++node) call.reply(node, test::granted());
  EXPECT_EQ(call.session.phase(), Phase::held);
}

TEST(SessionTry, StopsWaitingForHungNodesOnceAnotherHasSettled) {  // L10
  Try call;
  for (int node = 0; node < 2; ++node) call.reply(node, test::granted());
  call.reply(2, {.kind = ReplyKind::granted,
                 .cause = Cause::settling,
                 .time_left = 1s,
                 .standing = Standing::rejected()});
  for (int node = 3; node < 5; ++node) call.reply(node, test::timed_out());
  EXPECT_EQ(call.wake_at(500ms), Lines{});
  call.wake_at(1s);
  EXPECT_EQ(call.session.phase(), Phase::backing_off);
}

TEST(SessionTry, WithoutAQueueAMajorityOfRefusalsIsEnough) {
  Try call(false);
  call.reply(0, held());
  call.reply(1, held());
  EXPECT_EQ(call.reply(2, held()).back(), "failed contended");
}

TEST(SessionTry, SetsNoTimerToThePastWhileItWaitsForASilentNode) {  // L4
  Try call;
  for (int node = 0; node < 3; ++node) call.reply(node, test::disconnected());
  ASSERT_EQ(call.wake_at(call.deadline()), Lines{"want_attempt"});
  call.attempt();

  call.now = 7490ms;  // shortly before the try's limit
  for (int node = 0; node < 4; ++node) call.reply(node, node < 2 ? held() : test::granted());
  EXPECT_TRUE(call.wake_at(7500ms).empty());
  EXPECT_GT(call.deadline(), 7500ms);
}

TEST(SessionTry, WithoutAVoteWaitsForASilentNodeOnlyUntilItsLimit) {
  Try call;
  for (int node = 0; node < 3; ++node) call.reply(node, test::disconnected());
  ASSERT_EQ(call.wake_at(call.deadline()), Lines{"want_attempt"});
  call.attempt();

  call.now = 7490ms;  // shortly before the try's limit
  for (int node = 0; node < 4; ++node) call.reply(node, held());
  EXPECT_EQ(call.deadline(), 7500ms);
  EXPECT_EQ(call.wake_at(7500ms).back(), "failed contended");
}

TEST(SessionTry, WaitsForASilentNodeNoLongerThanTheOthersTook) {
  Try call;
  for (int node = 0; node < 4; ++node) call.reply(node, held());
  EXPECT_EQ(call.deadline(), 4ms);
  EXPECT_EQ(call.wake_at(3ms), Lines{});
  EXPECT_EQ(call.wake_at(4ms), (Lines{"clean remove token=1 touched={4} broken={}", "want_attempt"}));
  call.attempt();
  EXPECT_EQ(call.reply(0, held_by(1)), Lines{});
  EXPECT_EQ(call.reply(1, held_by(1)), Lines{});
  const Lines lines = call.reply(2, held_by(1));
  ASSERT_EQ(lines.size(), 2U);
  EXPECT_EQ(lines[0].substr(0, 15), "clean hand_over");
  EXPECT_EQ(lines[1], "failed contended");
}

TEST(SessionTry, CanStillWinWhileNobodyHasAMajority) {
  Try call;
  call.share_votes();
  call.reply(0, test::granted());
  call.reply(1, held_by(1));
  call.reply(2, held_by(2));
  call.reply(3, held_by(1));
  EXPECT_EQ(call.reply(4, test::granted()), Lines{});
  EXPECT_EQ(call.session.phase(), Phase::queued);
  Event handed;
  handed.kind = EventKind::hand_over;
  handed.node = node_at(2);
  handed.token = test::token(2);
  handed.round = call.session.round();
  handed.reply = test::granted();
  EXPECT_EQ(call.step(handed).front().substr(0, 7), "granted");
}

// The clients that have the other votes may have died, so that nobody gets the lock. The call must end
// nevertheless.
TEST(SessionTry, GivesUpAfterASecondIfNobodyGetsTheLock) {
  Try call;
  call.share_votes();
  const Micros entered = call.now;
  while (call.session.phase() != Phase::ended && call.now < 10s) {
    if (call.session.phase() == Phase::awaiting_token) call.attempt();
    for (int node = 0; node < 5; ++node)
      if (call.session.phase() == Phase::queued) call.reply(node, held_by(node < 2 ? 1 : node < 4 ? 2 : 3));
    call.wake_at(std::max(call.deadline(), call.now + 1us));
  }
  EXPECT_EQ(test::text_of(call.last.back()), "failed contended");
  EXPECT_EQ(call.now, entered + 1s);
}

}  // namespace
}  // namespace redlock::core
