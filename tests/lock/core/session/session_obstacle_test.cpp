// What a core::Session reports as the reason why it does not have its lock yet. Calls that time out pass it
// on (docs/internals/waiting.md, "The local queue").
#include <gtest/gtest.h>

#include "tests/lock/core/session/waiting_call.h"

namespace redlock::core {
namespace {

using namespace std::chrono_literals;
using test::granted;
using test::held;
using test::not_connected;
using test::queued;
using test::timed_out;
using test::WaitingCall;
using Phase = Session::Phase;

constexpr Obstacle kHolder{ErrorCode::contended, false};
constexpr Obstacle kNodesDown{ErrorCode::no_quorum, false};
constexpr Obstacle kNodesLate{ErrorCode::too_slow, true};
constexpr Obstacle kNodesMayReturn{ErrorCode::no_quorum, true};

std::optional<Obstacle> obstacle_of_attempt(const std::vector<Reply>& replies) {
  WaitingCall call;
  call.begin();
  call.attempt();
  call.answer(replies);
  return call.session.obstacle();
}

TEST(SessionObstacle, AnAttemptShowsAHolderOnlyOnceAMajorityHasAnswered) {
  EXPECT_EQ(obstacle_of_attempt({held()}), std::nullopt);
  EXPECT_EQ(obstacle_of_attempt({held(), granted()}), kHolder);
  EXPECT_EQ(obstacle_of_attempt({held(), held()}), kHolder);
  EXPECT_EQ(obstacle_of_attempt({held(), timed_out()}), kNodesLate);
}

TEST(SessionObstacle, NodesThatMayStillAnswerAreAStall) {
  const Reply connecting = test::unknown(Cause::connecting);
  EXPECT_EQ(obstacle_of_attempt({not_connected(), not_connected()}), kNodesDown);
  EXPECT_EQ(obstacle_of_attempt({timed_out(), timed_out()}), kNodesLate);
  EXPECT_EQ(obstacle_of_attempt({connecting, connecting}), kNodesMayReturn);
  EXPECT_EQ(obstacle_of_attempt({test::disconnected(), test::disconnected()}), kNodesLate);
}

TEST(SessionObstacle, AMajorityThatGrantsTooLateIsAStall) {
  WaitingCall call({.nodes = 3, .ttl = 10s, .min_validity = 9s});
  call.begin();
  call.attempt();
  call.now = 1s;
  call.answer({granted(), granted()});
  EXPECT_EQ(call.session.obstacle(), kNodesLate);
}

TEST(SessionObstacle, AMajorityThatHasYetToStoreTheFencingTokenShowsNone) {
  WaitingCall call({.nodes = 3, .ttl = 10s, .queue = true, .fenced = true, .max_ttl = 30s});
  call.step({.kind = EventKind::begin, .contended = true});
  call.attempt();
  call.answer({test::counted(70), test::counted(90)});
  EXPECT_EQ(call.session.phase(), Phase::queued);
  EXPECT_EQ(call.session.obstacle(), std::nullopt);
}

TEST(SessionObstacle, AMajorityThatIsLateToStoreTheFencingTokenIsAStall) {
  WaitingCall call({.nodes = 3, .ttl = 10s, .queue = true, .fenced = true, .max_ttl = 30s});
  call.begin();
  call.attempt();
  call.reply_of(Round{1}, 2, held());
  call.reply_of(Round{1}, 0, test::counted(70));
  call.reply_of(Round{1}, 1, test::counted(90));
  EXPECT_NE(call.session.obstacle(), kNodesLate);
  call.reply_of(Round{2}, 0, timed_out());
  EXPECT_EQ(call.session.obstacle(), kNodesLate);
}

TEST(SessionObstacle, ASecondRoundThatRunsOutDoesNotBlameTheKeyOfAMinority) {  // L13
  WaitingCall call(
      {.nodes = 3, .ttl = 10s, .mode = CallMode::try_lock, .queue = true, .fenced = true, .max_ttl = 30s});
  call.begin();
  call.attempt();
  call.reply_of(Round{1}, 2, held());
  call.reply_of(Round{1}, 0, test::counted(70));
  call.reply_of(Round{1}, 1, test::counted(90));
  call.reply_of(Round{2}, 0, timed_out());
  EXPECT_EQ(call.wake_at(7500ms).back(), "failed too_slow");
}

TEST(SessionObstacle, HandOversThatAwaitTheirCheckAreAStall) {  // L13
  WaitingCall call;
  call.join();
  call.answer({queued(30s, 5), queued(30s, 5), queued(30s, 5)});
  for (const int node : {0, 1})
    call.step({.kind = EventKind::hand_over,
               .node = node_at(node),
               .round = call.session.round(),
               .reply = test::uncounted(Cause::unverified),
               .token = call.session.token()});
  EXPECT_EQ(call.session.obstacle(), kNodesLate);
}

TEST(SessionObstacle, AHeartbeatWithoutAResultKeepsTheLastOne) {
  WaitingCall call;
  call.join();
  call.answer({timed_out(), timed_out()});
  EXPECT_EQ(call.session.obstacle(), kNodesLate);
  call.wake_at(1s);
  call.answer({queued(30s, 5)});
  EXPECT_EQ(call.session.obstacle(), kNodesLate);
  call.reply(1, queued(30s, 5));
  EXPECT_EQ(call.session.obstacle(), kHolder);
}

TEST(SessionObstacle, AFailedConfirmationSaysWhyItFailed) {
  const auto obstacle_after = [](const std::vector<Reply>& replies, Micros when) {
    WaitingCall call({.nodes = 3, .ttl = 10s, .min_validity = 9s, .queue = true});
    call.step({.kind = EventKind::begin, .contended = true});
    call.attempt();
    call.answer({granted(), granted()});
    call.now = when;
    call.answer(replies);
    if (call.session.phase() == Phase::confirming) call.wake_at(3958ms);
    return call.session.obstacle();
  };
  EXPECT_EQ(obstacle_after({held(), granted(), granted()}, 1s), kNodesLate);
  EXPECT_EQ(obstacle_after({held(), held()}, 1ms), kHolder);
  EXPECT_EQ(obstacle_after({not_connected(), not_connected()}, 1ms), kNodesDown);
}

TEST(SessionObstacle, PermitsThatDifferShowNoHolder) {
  WaitingCall call({.nodes = 3, .ttl = 10s, .queue = true, .max_ttl = 30s, .sharing = permits(4)});
  call.step({.kind = EventKind::begin, .contended = true});
  call.attempt();
  call.answer_while_queued({test::permit_vote(1), test::permit_vote(2)});
  EXPECT_EQ(call.session.obstacle(), std::nullopt);
}

TEST(SessionObstacle, LeavingTheQueueBecauseAMajorityIsSilentIsAStall) {
  WaitingCall call;
  call.join();
  call.answer_while_queued({granted()});
  EXPECT_EQ(call.session.phase(), Phase::backing_off);
  EXPECT_EQ(call.session.obstacle(), kNodesLate);
}

}  // namespace
}  // namespace redlock::core
