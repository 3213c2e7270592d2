// Split votes while some or all nodes are slow (docs/internals/protocol.md, "Slow nodes"; rule L10).
#include <gtest/gtest.h>

#include "tests/lock/core/queue/queue_wait_driver.h"
#include "tests/lock/core/session/waiting_call.h"

namespace redlock::core {
namespace {

using namespace std::chrono_literals;
using test::granted;
using test::held;
using test::Lines;
using Phase = Session::Phase;

// Of three nodes, one has granted the first attempt and one has refused it, both after `round_trip`.
struct SplitCall : test::WaitingCall {
  explicit SplitCall(CallMode mode, Micros round_trip = 1ms, Millis ttl = 10s, bool queue = true)
      : WaitingCall({.nodes = 3, .ttl = ttl, .mode = mode, .queue = queue, .max_ttl = 30s}) {
    begin();
    attempt();
    now = round_trip;
    EXPECT_EQ(answer({granted(), held()}), Lines{});
  }
  // No node answers any more. Returns when the call fails.
  Micros time_of_failure() {
    while (session.phase() != Phase::ended && now < 1h)
      session.phase() == Phase::awaiting_token ? attempt() : wake_at(std::max(deadline(), now + 1us));
    return now;
  }
};

TEST(SessionSlow, ASplitAttemptWaitsForTheThirdNodeAsLongAgain) {
  for (const auto& [took, ends] : {std::pair{1ms, 6ms}, {20ms, 40ms}, {200ms, 400ms}}) {
    SplitCall call(CallMode::wait, took);
    EXPECT_EQ(call.deadline(), ends);
    EXPECT_EQ(call.wake_at(ends - 1us), Lines{});
    EXPECT_EQ(call.wake_at(ends), (Lines{"clean hand_over token=1 touched={0,2} broken={}", "want_attempt"}));
  }
}

TEST(SessionSlow, TheThirdNodeMayStillGrantIt) {
  SplitCall call(CallMode::wait);
  call.now = 5ms;
  call.reply(2, granted());
  EXPECT_EQ(call.session.phase(), Phase::held);
}

TEST(SessionSlow, WithoutAQueueOnlyTheThirdNodeCanDecide) {
  const SplitCall call(CallMode::wait, 1ms, 10s, false);
  EXPECT_EQ(call.deadline(), test::kEnd);
}

TEST(SessionSlow, AMajorityThatHasYetToStoreTheFencingTokenIsNoSplit) {
  test::WaitingCall call({.nodes = 3, .ttl = 10s, .queue = true, .fenced = true, .max_ttl = 30s});
  call.begin();
  call.attempt();
  call.answer({test::counted(70), test::counted(90)});
  EXPECT_EQ(call.session.raise_round(), Round{2});
  EXPECT_EQ(call.deadline(), 9898ms);
}

TEST(SessionSlow, TheAttemptAfterASplitOneGetsItsFullTime) {
  SplitCall call(CallMode::wait);
  call.wake_at(6ms);
  call.attempt();
  call.answer({test::failed(Cause::permission), test::failed(Cause::permission)});
  call.wake_at(1s);
  call.attempt();
  EXPECT_EQ(call.deadline(), 1s + 9898ms);
}

TEST(SessionSlow, ATryWaitsForEightRoundTripsIfAllNodesAreSlow) {
  SplitCall call(CallMode::try_lock, 200ms);
  call.reply(2, held());
  EXPECT_EQ(call.time_of_failure(), 200ms + 8 * 200ms);
}

TEST(SessionSlow, ATryWaitsForTheSlowNodeAndThenForEightOfItsRoundTrips) {
  SplitCall call(CallMode::try_lock);
  call.wake_at(6ms);
  call.attempt();
  call.wake_at(1500ms);
  call.reply_of(Round{1}, 2, granted());
  EXPECT_EQ(call.time_of_failure(), 1500ms + 8 * 1500ms);
}

TEST(SessionSlow, ATryDoesNotWaitForANodeThatHasTimedOut) {
  SplitCall call(CallMode::try_lock);
  call.wake_at(6ms);
  call.attempt();
  call.now = 200ms;
  call.reply_of(Round{1}, 2, test::timed_out());
  EXPECT_EQ(call.time_of_failure(), 1006ms);
  EXPECT_EQ(test::text_of(call.last.back()), "failed contended");
}

TEST(SessionSlow, ATryWaitsForEightRoundTripsOfANodeThatAnswersAfterItsTimeout) {  // L13
  for (const bool times_out_first : {true, false}) {
    SplitCall call(CallMode::try_lock);
    if (times_out_first) call.reply(2, test::timed_out());
    call.wake_at(6ms);
    call.attempt();
    if (!times_out_first) call.reply_of(Round{1}, 2, test::timed_out());
    call.now = 700ms;
    call.reply_of(Round{1}, 2, granted());
    EXPECT_EQ(call.time_of_failure(), 700ms + 8 * 700ms);
  }
}

TEST(SessionSlow, ABrokenConnectionIsNoRoundTrip) {
  SplitCall call(CallMode::try_lock);
  call.wake_at(6ms);
  call.attempt();
  call.now = 700ms;
  call.reply_of(Round{1}, 2, test::disconnected());
  EXPECT_EQ(call.time_of_failure(), 1006ms);
}

TEST(SessionSlow, ATryEndsAfterThreeTtlsOrHalfAMinute) {
  EXPECT_EQ(SplitCall(CallMode::try_lock, 1ms, 2s).time_of_failure(), 6s);
  EXPECT_EQ(SplitCall(CallMode::try_lock, 1ms, 20s).time_of_failure(), 30s);
}

TEST(SessionSlow, ATryWhoseKeysMayHaveMisledAnotherLooksTwiceAtAHolder) {  // L13
  SplitCall call(CallMode::try_lock);
  call.wake_at(6ms);
  call.attempt();
  const std::vector<Reply> replies(2, test::queued(4s, 5));
  ASSERT_EQ(call.answer(replies), Lines{});
  call.wake_at(call.deadline());
  EXPECT_EQ(call.answer(replies).back(), "failed contended");
}

TEST(SessionSlow, ATryLooksTwiceAtAHolderEachTimeItJoinsAgain) {  // L13
  SplitCall call(CallMode::try_lock);
  call.reply(2, held());
  call.attempt();
  const std::vector<Reply> replies(2, test::queued(4s, 5));
  for (int times = 0; times < 2; ++times) {
    call.step({.kind = EventKind::invalidate});
    call.attempt();
    ASSERT_EQ(call.answer(replies), Lines{});
  }
  call.wake_at(call.deadline());
  EXPECT_EQ(call.answer(replies).back(), "failed contended");
}

TEST(SessionSlow, ASingleAttemptInTheQueueSendsNoSecondHeartbeat) {
  const std::vector<std::vector<Reply>> answers{
      {test::queued(1s, 5), test::queued(1s, 5)}, {granted(), test::queued(1s, 5)}, {}};
  for (const auto& replies : answers) {
    test::WaitingCall call({.nodes = 3, .ttl = 10s, .mode = CallMode::attempt, .queue = true});
    call.step({.kind = EventKind::begin, .contended = true});
    call.attempt();
    call.answer_while_queued(replies);
    EXPECT_EQ(call.session.round(), Round{1});
    EXPECT_EQ(test::text_of(call.last.back()), "failed contended");
  }
}

// Each client has one of the two fast nodes, and the other client came first.
TEST(QueueSlow, TheLaterClientGivesItsKeyBackWithoutTheSlowNodeButOnlyOnce) {
  const std::vector<Reply> split{granted(), test::queued(4s, 5, 0, true, 9)};
  test::WaitDriver first(3);
  first.answer(split, 1ms);
  EXPECT_LT(first.answer_until_outcome(split, 1ms), 25ms);
  EXPECT_EQ(first.wait.outcome(), QueueWait::Outcome::give_back);

  test::WaitDriver again({.nodes = 3, .key_ttl = test::kKeyTtl, .yielded_to = 9});
  again.answer(split, 1ms);
  EXPECT_GT(again.answer_until_outcome(split, 1ms), 2s)
      << "that client may be dead, so we need the slow node";
}

TEST(QueueSlow, ANodeFarBehindTheMajorityDelaysNoEarlyHeartbeat) {
  for (const auto& [third, delay] : {std::pair{21ms, 84ms}, {22ms, 20ms}}) {
    test::WaitDriver waiter(3);
    waiter.all(Round{3}, test::queued(4s, 5), 1ms, 2);
    waiter.reply(2, Round{3}, test::queued(4s, 5), third);
    waiter.hand_over(0, Round{3}, 100ms);
    EXPECT_EQ(waiter.due(100ms), 100ms + delay);
  }
}

TEST(QueueSlow, ASlowMajorityDelaysTheEarlyHeartbeat) {
  test::WaitDriver waiter(3);
  waiter.all(Round{3}, test::queued(4s, 5), 30ms, 2);
  waiter.hand_over(0, Round{3}, 100ms);
  EXPECT_EQ(waiter.due(100ms), 100ms + 4 * 30ms);
}

TEST(QueueSlow, ALongTtlDoesNotProlongTheWaitForNodes) {
  test::WaitDriver waiter({.nodes = 3, .key_ttl = test::kKeyTtl, .slow_key_ttl = 10h, .round_trip = 1s});
  EXPECT_EQ(waiter.due(0us), 15s);
  waiter.reply(0, Round{3}, granted(), 1s);
  waiter.wake(15s);
  EXPECT_EQ(waiter.due(15s), 1s + 2s + 15s);
}

}  // namespace
}  // namespace redlock::core
