// What an attempt sends, when it is repeated, and which replies count for it.
#include <gtest/gtest.h>

#include "tests/lock/client/calls/answering_nodes.h"

namespace redlock::client::test {
namespace {

using core::AcquireRequest;

using CallAttempts = AnsweringNodes;

TEST_F(CallAttempts, AnAttemptHasTheWholeRandomTokenAndProposesTheWallClock) {
  nodes->token_high = UINT64_MAX;
  start("x", {.fencing = true});
  EXPECT_EQ(latest<AcquireRequest>('x').token, (Token{UINT64_MAX, 1}));
  EXPECT_EQ(latest<AcquireRequest>('x').proposal, nodes->wall_time.count());
}

TEST_F(CallAttempts, ARetryFollowsARandomPauseAndDeletesTheFormerNote) {
  FakeHost one(1, ClientConfig().max_waiters_per_name, {}, core::kNobody,
               [](ClientConfig& config) { config.holder = "me"; });
  one.node_up(core::node_at(0));
  Caller caller(one);
  caller.acquire("x", {.value = "v"});
  one.finish_iteration();
  one.answer(core::node_at(0), kHeld);
  const core::Micros pause(one.jitter);
  one.advance(pause - 1us);
  EXPECT_EQ(one.sent.size(), 1U);
  one.advance(1us);
  ASSERT_EQ(one.notes.size(), 3U) << "stored, deleted, and stored for the retry";
  EXPECT_EQ(one.notes[1].ttl, 0ms);
}

TEST_F(CallAttempts, TheGrantsForAFormerRequestDoNotCount) {  // S1
  cancel(start("x"));
  const Caller& next = start("x");
  each(kGranted);
  EXPECT_FALSE(next.lease);
}

TEST_F(CallAttempts, ARedirectedReplyToTheAttemptLeavesTheLeaseAsItIs) {
  const Caller& holder = start("x");
  for (const int node : {0, 1}) nodes->answer(core::node_at(node), kGranted);
  nodes->answer(core::node_at(2), {core::ReplyKind::failed, Cause::no_owner});
  EXPECT_EQ(holder.losses, 0);
}

TEST_F(CallAttempts, SessionLocksAreExclusiveAndEndWithTheProcess) {
  make([](ClientConfig& config) { config.session_locks = true; });
  const LockName name = *LockName::make("x");
  for (const core::LockRequest& request :
       {core::LockRequest{.name = name, .adopted = {{kForeignToken, {}}}},
        core::LockRequest{name, {}, core::Sharing::readers}, core::LockRequest{name, {.min_hold = 1ms}}})
    EXPECT_EQ(call(request).refused.value().code, ErrorCode::invalid);
  EXPECT_TRUE(get("x").lease);
}

}  // namespace
}  // namespace redlock::client::test
