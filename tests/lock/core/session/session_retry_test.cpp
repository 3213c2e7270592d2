// When a core::Session makes another attempt, and what becomes of the failed one. Tags such as `// L10` name
// rules of docs/internals/protocol.md.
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
using test::held;
using test::timed_out;

// Has sent its first attempt.
struct AttemptingCall : WaitingCall {
  explicit AttemptingCall(CallMode mode = CallMode::wait, const Session::Setup& setup = with_queue())
      : WaitingCall(in_mode(mode, setup)) {
    begin();
    attempt();
  }
  static Session::Setup in_mode(CallMode mode, Session::Setup setup) {
    setup.mode = mode;
    return setup;
  }
  void retry() {
    ASSERT_EQ(wake_at(deadline()), Lines{"want_attempt"});
    attempt();
  }
};

const Reply kDiscardedVote = test::uncounted(Cause::unverified);

TEST(SessionRetry, TheFirstAttemptAsksForTheHoldersTtlIfTheCallerWantsIt) {
  WaitingCall call({.nodes = 3, .ttl = 10s, .want_time_left = true});
  call.begin();
  EXPECT_EQ(call.attempt(), Lines{"send {0,1,2} round=1 acquire token=1 ttl=10000ms time_left"});
}

TEST(SessionRetry, ANewAttemptInheritsNothingFromTheLastToken) {  // L3
  AttemptingCall call(CallMode::wait, {.nodes = 3, .ttl = 10s, .fenced = true, .max_ttl = 30s});
  call.answer({test::disconnected(), test::counted(70), test::counted(90)});
  EXPECT_EQ(call.session.raise_round(), Round{2});
  call.reply(1, test::failed());
  call.retry();
  EXPECT_EQ(call.session.raise_round(), std::nullopt);
  EXPECT_EQ(call.session.write_set().broken(), NodeSet{});
}

TEST(SessionRetry, TheQueueGetsTheKeysOfAnAttemptUnlessThereMayBeAHolder) {  // L5
  const auto removal_after = [](const std::vector<Reply>& replies) {
    AttemptingCall call;
    call.answer(replies);
    call.last.clear();
    call.cancel();
    return call.last.front().hand_over;
  };
  EXPECT_EQ(removal_after({granted(), held()}), HandOver::ours);
  EXPECT_EQ(removal_after({timed_out(), timed_out()}), HandOver::ours);
  EXPECT_EQ(removal_after({held(), timed_out()}), HandOver::not_queued);
}

TEST(SessionRetry, AStalledAttemptIsReplacedAsOftenAsTheCallPermits) {  // L10
  const auto stall = [](AttemptingCall& call) {
    call.answer({granted(), kDiscardedVote, timed_out()});
    call.wake_at(call.deadline());
    return call.session.phase();
  };
  for (const CallMode mode : {CallMode::wait, CallMode::try_lock}) {
    AttemptingCall call(mode);
    for (int attempts = 1; attempts < 4; ++attempts) {
      ASSERT_EQ(stall(call), Phase::backing_off);
      call.retry();
    }
    EXPECT_EQ(stall(call), mode == CallMode::wait ? Phase::backing_off : Phase::attempting);
  }
  AttemptingCall call(CallMode::attempt);
  EXPECT_EQ(stall(call), Phase::ended);
}

TEST(SessionRetry, WaitingForLateNodesDoesNotProlongTheCleanup) {  // L3
  AttemptingCall call;
  call.answer({timed_out(), timed_out(), timed_out()});
  EXPECT_EQ(call.wake_at(call.deadline()), kNothing);
  EXPECT_EQ(call.session.write_set().last_send(), at(0us));
}

TEST(SessionRetry, ASingleTryRepeatsIfANodeHasJustSettled) {  // L10
  Reply settled = test::uncounted(Cause::settling);
  settled.time_left = 0ms;
  AttemptingCall call(CallMode::try_lock);
  call.answer({granted(), settled, test::not_connected()});
  EXPECT_EQ(call.session.phase(), Phase::backing_off);
}

TEST(SessionRetry, ASingleTryStopsWaitingForALateNodeIfANewAttemptMayShowTheHolder) {  // L10
  AttemptingCall call(CallMode::try_lock);
  call.answer({held(), timed_out(), kDiscardedVote});
  call.wake_at(call.deadline());
  EXPECT_EQ(call.session.phase(), Phase::backing_off);
}

TEST(SessionRetry, ASingleTryFailsIfMaxHoldIsOverBeforeTheGrant) {
  AttemptingCall call(CallMode::try_lock, {.nodes = 3, .ttl = 10s, .max_hold = 100ms});
  call.now = 200ms;
  EXPECT_EQ(call.answer({granted(), granted()}),
            (Lines{"clean remove token=1 touched={0,1,2} broken={}", "failed too_slow"}));
}

TEST(SessionRetry, ACallForOneAttemptDoesNotResolveSplitVotes) {
  AttemptingCall call(CallMode::attempt);
  call.answer({granted(), held(), held()});
  EXPECT_EQ(test::text_of(call.last.back()), "failed contended");
}

TEST(SessionRetry, ASingleTryInTheQueueAsksOftenAndToleratesAMinorityOfForeignKeys) {  // L2
  AttemptingCall call(CallMode::try_lock);
  call.answer({granted(), held(), held()});
  call.attempt();
  call.answer({test::failed(Cause::wrong_type), test::queued(30s, 5, 0, false, 8), test::queued(30s, 5)});
  EXPECT_EQ(call.session.phase(), Phase::queued);
  EXPECT_EQ(call.deadline(), 20ms);
}

}  // namespace
}  // namespace redlock::core
