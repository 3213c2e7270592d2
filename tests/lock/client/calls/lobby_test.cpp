// When calls for several locks start, and which lock they wait for first (docs/internals/waiting.md, "The
// lobby"; rules L2, L6, L12 and L13).
#include <gtest/gtest.h>

#include "tests/lock/client/calls/answering_nodes.h"

namespace redlock::client::test {
namespace {

using core::AcquireRequest;
using core::EnterRequest;

using InTheLobby = AnsweringNodes;

TEST_F(InTheLobby, ACallAsksForNothingWhileAnotherHasOneOfItsNames) {
  Caller& first = get("abd");
  const Caller& second = get("dcb");
  EXPECT_EQ(requests_for('c'), "");
  nodes->sent.clear();
  release(first);
  serve();
  EXPECT_TRUE(second.lease);
  EXPECT_EQ(locks_in<AcquireRequest>(), "bdc") << "it begins with the shared name that sorts first";
}

TEST_F(InTheLobby, TriesAndSingleNamesDoNotWait) {
  taken = {'a'};
  get("abcd");
  EXPECT_TRUE(get("b").lease);
  EXPECT_TRUE(get("cd", {.wait = 0s}).lease);
}

TEST_F(InTheLobby, TheOldestCallThatFitsGoesFirst) {
  Caller& first = get("ab");
  get("xy");
  const Caller& blocked = get("ax");
  const Caller& older = get("ac");
  const Caller& newer = get("ad");
  release(first);
  const Caller& newest = get("ae");
  EXPECT_TRUE(older.lease);
  EXPECT_EQ(blocked.answers + newer.answers + newest.answers, 0);
}

TEST_F(InTheLobby, ACallThatIsAboutToTimeOutGetsOnlyWhatIsLeft) {
  Caller& first = get("ab");
  const Caller& late = get("ac", {.wait = 400ms});
  const Caller& unrivalled = get("bd", {.wait = 400ms});
  const Caller& fresh = get("ae", {.wait = 2s});
  get("xy");
  pass(199ms);
  nodes->stop(2ms, 2ms);
  release(first);
  serve();
  EXPECT_TRUE(fresh.lease);
  EXPECT_TRUE(unrivalled.lease);
  EXPECT_FALSE(late.lease);
}

TEST_F(InTheLobby, AnUnusedNameHoldsACallUpForHalfOfItsWaitAtMost) {
  taken = {'a'};
  get("ab");
  const Caller& behind = get("bc", {.wait = 100ms});
  pass(49ms);
  EXPECT_FALSE(behind.lease);
  pass(1ms);
  EXPECT_TRUE(behind.lease);
}

TEST_F(InTheLobby, SuccessiveClaimsOfAnUnusedNameDoNotAddUp) {
  taken = {'a'};
  get("ab", {.wait = 400ms});
  pass(100ms);
  get("ab", {.wait = 2s});
  pass(100ms);
  const Caller& behind = get("bc", {.wait = 1s});
  pass(200ms);
  pass(300ms);
  EXPECT_TRUE(behind.lease);
}

TEST_F(InTheLobby, ACallStartsWhenAClaimThatIsNewerThanItselfLapses) {
  taken = {'a'};
  Caller& first = get("bd");
  get("ab", {.wait = 10s});
  const Caller& behind = get("bc", {.wait = 1s});
  pass(100ms);
  release(first);
  for (int i = 0; i < 499; ++i) pass(1ms);
  EXPECT_FALSE(behind.lease);
  pass(1ms);
  EXPECT_TRUE(behind.lease);
}

TEST_F(InTheLobby, CallsForALockThatIsHeldForLongDoNotHoldUpTheirOtherNames) {
  get("ax");
  pass(1s);
  for (int i = 0; i < 5; ++i) get("abc");
  pass(1s);
  EXPECT_TRUE(get("bc").lease);
}

TEST_F(InTheLobby, OnlyTheOldestCallStartsRegardlessOnceItHasBeenTheOldestForASecond) {
  taken = {'a'};
  const Caller& first = get("ab");
  const Caller& second = get("ac");
  const Caller& third = get("ad");
  pass(1s);
  cancel(first);
  set_free('a');
  serve();
  EXPECT_TRUE(second.lease);
  EXPECT_FALSE(third.lease);
}

TEST_F(InTheLobby, ALargeCallKeepsSmallerOnesFromItsNames) {
  Caller& first = get("ax");
  const Caller& large = get("abc");
  const Caller& small = get("by");
  EXPECT_TRUE(get("cde").lease) << "it is no smaller";
  EXPECT_FALSE(small.lease);
  release(first);
  release(*callers.back());
  serve();
  EXPECT_TRUE(large.lease);
}

TEST_F(InTheLobby, ACallEndsAtItsDeadlineWithTheCauseOfTheLockInItsWay) {
  get("ab");
  get("bx");
  const Caller& behind_holder = get("bc", {.wait = 300ms});
  pass(299ms);
  EXPECT_EQ(behind_holder.answers, 0);
  pass(1ms);
  EXPECT_EQ(error_of(behind_holder), ErrorCode::contended);

  refuse<AcquireRequest>('d', kNotConnected);
  get("de");
  const Caller& behind_outage = get("df", {.wait = 300ms});
  for (int i = 0; i < 300; ++i) pass(1ms);
  EXPECT_EQ(error_of(behind_outage), ErrorCode::no_quorum);
}

TEST_F(InTheLobby, ACallThatEntersLateStillEndsAtItsDeadline) {
  get("ab");
  core::LockRequest request = request_for("ac", {.wait = 1s});
  request.called_at = nodes->time - 800ms;
  const Caller& late = call(request);
  pass(200ms);
  EXPECT_EQ(late.answers, 1);
}

TEST_F(InTheLobby, ACallThatIsOverdueAtOnceHasItsOwnIdAndIsAnswered) {
  get("ab");
  core::LockRequest overdue = request_for("ac", {.wait = 100ms});
  overdue.called_at = nodes->time - 100ms;
  const Caller& late = call(overdue);
  const Caller& next = start("ad");
  EXPECT_NE(late.call, next.call);
  nodes->advance(0ms);
  EXPECT_EQ(error_of(late), ErrorCode::contended);
  cancel(late);
  EXPECT_EQ(next.answers, 0);
}

TEST_F(InTheLobby, ATimeoutBehindAnUnusedNameHasTheCauseOfItsOwnersWait) {
  taken = {'a'};
  Caller& first = get("bc");
  get("xy");
  get("ax");  // the oldest, which alone may start regardless
  get("ab");
  const Caller& behind = get("bd", {.wait = 200ms});
  pass(150ms);
  release(first);
  serve();
  pass(50ms);
  EXPECT_EQ(error_of(behind), ErrorCode::contended);
}

TEST_F(InTheLobby, OnHungNodesTheHolderOfAnotherNameIsNoCause) {
  get("h");
  start("ab", {.wait = 500ms});
  const Caller& behind = start("ab", {.wait = 510ms});
  hang();
  nodes->advance(350ms);
  EXPECT_EQ(error_of(start("hi", {.wait = 0s})), ErrorCode::contended);
  for (int i = 0; i < 11; ++i) nodes->advance(10ms);
  EXPECT_EQ(error_of(behind), ErrorCode::too_slow);
}

TEST_F(InTheLobby, ACallThatStartsTooLateBehindALongLeaseIsContended) {
  Caller& first = get("ab");
  const Caller& behind = get("bc", {.wait = 300ms});
  pass(299ms);
  release(first);
  nodes->advance(1ms);
  EXPECT_EQ(error_of(behind), ErrorCode::contended);
}

TEST_F(InTheLobby, ALeaseThatIsBeingReleasedIsNoRival) {
  Caller& first = get("ab");
  nodes->sent.clear();
  first.release(TokenIs::revealed);
  start("ac");
  EXPECT_EQ(locks_in<AcquireRequest>(), "ac");
}

TEST_F(InTheLobby, CallsThatShareOneNameDoNotKeepItIdleInTurn) {
  taken = {'p', 'q', 'r', 's', 't', 'u', 'v', 'w'};
  for (const char busy : taken) get({'a', busy});
  const Caller& behind = get("ab", {.wait = 4s});
  for (int i = 0; i < 101; ++i) pass(10ms);
  EXPECT_TRUE(behind.lease);
}

TEST_F(InTheLobby, WaitingCallsCountAsPendingAndCanBeCancelledOrClosed) {
  make([](ClientConfig& config) { config.max_pending_calls = 4; });  // each name counts
  get("ab");
  const Caller& cancelled = get("ac");
  const Caller& closed = get("ad");
  EXPECT_EQ(start("x").refused.value().code, ErrorCode::overloaded);
  cancel(cancelled);
  nodes->client->close();
  serve();
  EXPECT_EQ(error_of(cancelled), ErrorCode::cancelled);
  EXPECT_EQ(error_of(closed), ErrorCode::closed);
  EXPECT_TRUE(is_idle());
}

TEST_F(InTheLobby, ACallKeepsThePositionAtWhichItHasWonItsFirstLock) {
  taken = {'a', 'b'};
  const core::Arrival first = nodes->time.boot.count();
  get("a", {.wait = 100ms});
  nodes->advance(50ms);
  start("ab");
  nodes->advance(50ms);
  set_free('a');
  serve();
  EXPECT_EQ(latest<EnterRequest>('b').arrival, first);
}

TEST_F(InTheLobby, TheIdleTimeoutAllowsForSlowNodes) {
  taken = {'a', 'b'};
  start("ab");
  pass(50ms);
  set_free('a');
  nodes->sent.clear();
  nodes->advance(199ms);
  EXPECT_EQ(locks_in<core::RemoveRequest>(), "");
}

}  // namespace
}  // namespace redlock::client::test
