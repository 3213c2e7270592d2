// How long a try waits, and when it shares the answer of another call (rules L2 and L10).
#include <gtest/gtest.h>

#include "tests/lock/client/calls/answering_nodes.h"

namespace redlock::client::test {
namespace {

using core::AcquireRequest;

class Tries : public AnsweringNodes {
 protected:
  Caller& try_for(core::Millis timeout) { return start("x", {.wait = 0s, .try_timeout = timeout}); }
  Caller& try_once() { return start("x", {.wait = 0s}); }
};

TEST_F(Tries, TheLimitOnWaitersCountsTheHolderAndSparesTries) {
  make([](ClientConfig& config) { config.max_waiters_per_name = 0; });
  get("x");
  EXPECT_EQ(start("x").refused.value().code, ErrorCode::overloaded);
  EXPECT_EQ(error_of(try_once()), ErrorCode::contended);
}

TEST_F(Tries, SplitVotesOnSlowNodesMayTakeLongerThanTheUsualTimeout) {
  split_votes();
  const Caller& one = try_once();
  const Caller& several = start("ab", {.wait = 0s});
  nodes->advance(2s);
  answer_round();
  nodes->advance(6s);
  EXPECT_EQ(one.answers + several.answers, 0);
}

TEST_F(Tries, ATryForSeveralLocksWaitsForTheRequestAheadOfIt) {
  start("a");
  const Caller& both = start("ab", {.wait = 0s});
  EXPECT_EQ(requests_for('b'), "acquire");
  serve();
  EXPECT_EQ(error_of(both), ErrorCode::contended);
}

TEST_F(Tries, TheDefaultTimeoutBehindAnotherCallCountsFromTheCallToo) {
  start("x");
  core::LockRequest request = request_for("x", {.ttl = 400ms, .wait = 0s});
  request.called_at = nodes->time;
  nodes->advance(100ms);
  const Caller& behind = call(request);
  nodes->advance(199ms);
  EXPECT_EQ(behind.answers, 0);
  nodes->advance(1ms);
  EXPECT_EQ(error_of(behind), ErrorCode::too_slow);
}

TEST_F(Tries, TheTimeoutCountsFromTheCall) {
  start("x");
  Caller behind(*nodes);
  behind.acquire("x", {.wait = 0s, .try_timeout = 10ms});
  nodes->stop(5ms, 5ms);
  nodes->finish_iteration();
  nodes->advance(5ms);
  EXPECT_EQ(error_of(behind), ErrorCode::too_slow);
}

TEST_F(Tries, SilentNodesRefuseOnlyNewTries) {
  start("x");
  hang();
  nodes->advance(450ms);
  const Caller& earlier = try_for(1s);
  nodes->advance(700ms);
  EXPECT_EQ(error_of(try_for(1s)), ErrorCode::too_slow);
  EXPECT_EQ(earlier.answers, 0);
  EXPECT_EQ(start("y", {.try_timeout = 1s}).answers, 0);
}

TEST_F(Tries, SilenceCountsFromTheLastAnswer) {
  start("y");
  start("x");
  nodes->advance(600ms);
  for (int i = 0; i < 3; ++i) nodes->answer(core::node_at(i), {core::ReplyKind::granted});
  hang();
  nodes->advance(500ms);
  EXPECT_EQ(try_for(1s).answers, 0);
  nodes->advance(500ms);
  EXPECT_EQ(error_of(try_for(1s)), ErrorCode::too_slow);
}

TEST_F(Tries, AHolderInThisProcessIsTheCauseEvenIfTheNodesAreSilent) {
  get("x");
  start("y");
  hang();
  EXPECT_EQ(error_of(try_for(10ms)), ErrorCode::contended);
}

TEST_F(Tries, ACallThatHasWaitedForAHolderProvesNoSilence) {
  Caller& holder = get("x");
  start("x", {.wait = 100ms});
  nodes->advance(90ms);
  release(holder);
  hang();
  EXPECT_EQ(try_for(5ms).answers, 0);
}

TEST_F(Tries, AStallThatTheNodesHaveEndedProvesNoSilence) {
  taken = {'x'};
  const Caller& waiter = get("x", {.wait = 2s});
  nodes->advance(250ms);
  hang(2);
  nodes->advance(1s);
  nodes->answer(core::node_at(1), queued());  // for the heartbeat that has timed out, not for the latest
  nodes->advance(700ms);
  EXPECT_EQ(error_of(waiter), ErrorCode::too_slow);
  hang();
  EXPECT_EQ(try_for(5ms).answers, 0);
}

TEST_F(Tries, ATryAwaitsTheFirstHeartbeatOfAWaiterThatHasEnteredAgain) {
  taken = {'x'};
  get("x");
  nodes->advance(250ms);
  each(kNotConnected);
  const auto entry = latest<core::EnterRequest>('x');
  nodes->event([&](Client& client) {
    client.on_hand_over(core::node_at(0), "lock:x", {entry.token, entry.heartbeat}, nullptr);
  });
  nodes->advance(3ms);
  ASSERT_EQ(requests_for('x'), "acquire enter enter remove enter");
  const Caller& behind = try_once();
  EXPECT_EQ(behind.answers, 0);
  serve();
  EXPECT_EQ(error_of(behind), ErrorCode::contended);
}

TEST_F(Tries, ATryFailsAtOnceWhileAHandOverIsConfirmed) {
  taken = {'x'};
  get("x", {.watchdog = false});
  set_free('x');
  nodes->answer(core::node_at(0), kGranted);
  EXPECT_EQ(error_of(try_once()), ErrorCode::contended);
}

TEST_F(Tries, AHolderThatOneTryFindsInTheQueuesAnswersTheOthers) {
  split_votes();
  try_once();
  const Caller& behind = try_once();
  serve();
  EXPECT_EQ(error_of(behind), ErrorCode::contended);
  EXPECT_EQ(locks_in<AcquireRequest>(), "x");
}

TEST_F(Tries, ATryThatRunsOutOfTimeAnswersNoOther) {
  try_once();
  start("x", {.ttl = 20s, .wait = 0s});
  hang();
  nodes->advance(7450ms);
  EXPECT_EQ(locks_in<AcquireRequest>(), "xx");

  make({});
  split_votes();
  refuse<core::EnterRequest>('x', kNotConnected);
  const Caller& in_queue = try_once();
  try_once();
  serve();
  nodes->advance(1s);
  EXPECT_EQ(error_of(in_queue), ErrorCode::no_quorum);
  EXPECT_EQ(locks_in<AcquireRequest>(), "xx");
}

TEST_F(Tries, TheRefusalOfAShareAnswersNoTryForTheWholeLock) {
  refuse<core::JoinRequest>('x', kHeld);
  read({.wait = 0s});
  const Caller& whole = try_once();
  serve();
  EXPECT_TRUE(whole.lease);
}

TEST_F(Tries, AGrantToAnotherCallAnswersNoTryForAShare) {
  start("x");
  Caller reader(*nodes);
  reader.acquire({*LockName::make("x"), {.wait = 0s}, core::Sharing::readers});
  each(kGranted);
  EXPECT_EQ(requests_for('x'), "acquire join");
}

TEST_F(Tries, ATryForAShareLeavesTheNodesQueuesToTheWaiter) {
  taken = {'x'};
  get("x");
  taken = {};
  split_votes();
  const Caller& reader = read({.wait = 0s});
  serve();
  EXPECT_EQ(error_of(reader), ErrorCode::contended);
  EXPECT_EQ(requests_for('x'), "acquire enter join remove");
}

TEST_F(Tries, ATryForAShareNamesWhatStoppedItsOwnRequest) {
  get("x");
  const Caller& reader = read({.wait = 0s, .try_timeout = 4ms});
  each({core::ReplyKind::unknown, Cause::connecting});
  nodes->advance(4ms);
  EXPECT_EQ(error_of(reader), ErrorCode::no_quorum);
}

TEST_F(Tries, ATryGoesOnWhileSlowConnectionsAreReplaced) {  // L10
  const Caller& caller = start("x", {.wait = 0s});
  for (int round = 0; round < 6; ++round) {
    const core::Reply replies[] = {kNotConnected, kTimedOut, {core::ReplyKind::unknown, Cause::disconnected}};
    for (int node = 0; node < 3; ++node) nodes->answer(core::node_at(node), replies[node]);
    serve();
    ASSERT_EQ(caller.answers, 0) << round;
    while (nodes->outstanding(core::node_at(1)) == 0 && caller.answers == 0) nodes->advance(1ms);
  }
  serve();
  EXPECT_TRUE(caller.lease);
}

}  // namespace
}  // namespace redlock::client::test
