// Calls for a share of a lock, which may each need a request of their own, and the send window (rule L14).
#include <gtest/gtest.h>

#include <algorithm>
#include <memory>
#include <set>
#include <vector>

#include "tests/lock/client/calls/throttling.h"

namespace redlock::client::test {
namespace {

TEST_F(Throttling, OnlyAFewReadersJoinWhileTheWindowIsFull) {
  for (int i = 0; i < 40; ++i) read();
  fill_window();
  nodes->sent.clear();
  core::Reply share = kGranted;
  share.share = core::Share::reader;
  each(share);
  EXPECT_EQ(sent<core::JoinRequest>().size(), 16U);
}

TEST_F(Throttling, TriesForOneSharedLockKeepToTheWindow) {
  const core::LockRequest request{*LockName::make("a"), {.ttl = 1280ms, .wait = 0s}, core::Sharing::readers};
  for (int i = 0; i < 200; ++i) callers.emplace_back(std::make_unique<Caller>(*nodes))->acquire(request);
  nodes->finish_iteration();
  EXPECT_EQ(in_flight(), 32U);
  serve();
  EXPECT_EQ(std::ranges::count_if(callers, [](const auto& one) { return one->lease.has_value(); }), 200);
}

TEST_F(Throttling, TriesForAShareStartAsRepliesMakeRoomWhateverTheirQueueDoes) {
  for (const bool is_held_here : {true, false}) {
    make({});
    taken = is_held_here ? std::set<char>{} : std::set{'a'};
    get("a");
    taken = {'a'};
    const core::LockRequest request{
        *LockName::make("a"), {.ttl = 1280ms, .wait = 0s}, core::Sharing::readers};
    std::vector<const Caller*> tries;
    for (int i = 0; i < 200; ++i) tries.push_back(&call(request));
    serve();
    for (const Caller* one : tries) ASSERT_EQ(error_of(*one), ErrorCode::contended);
  }
}

TEST_F(Throttling, ATryForAShareOfALockThatThisClientHoldsNeedsNoRoom) {
  get("a");
  fill_window();
  const Caller& reader = call({*LockName::make("a"), {.wait = 0s}, core::Sharing::readers});
  EXPECT_EQ(error_of(reader), ErrorCode::contended);
}

TEST_F(Throttling, ThrottledTriesForAShareCanBeCancelledOrClosed) {
  taken = {'a'};
  get("a");
  fill_window();
  const core::LockRequest request{*LockName::make("a"), {.wait = 0s}, core::Sharing::readers};
  const Caller& cancelled = call(request);
  const Caller& closed = call(request);
  cancel(cancelled);
  nodes->client->close();
  serve();
  EXPECT_EQ(error_of(cancelled), ErrorCode::cancelled);
  EXPECT_EQ(error_of(closed), ErrorCode::closed);
  EXPECT_EQ(locks_in<core::JoinRequest>(), "");
  EXPECT_TRUE(is_idle());
}

TEST_F(Throttling, TriesForAShareTakeTurnsWithOtherCallsAndTheNewestGoFirstUnderOverload) {
  taken = {'a'};
  get("a");
  fill_window();
  const core::LockRequest request{
      *LockName::make("a"), {.wait = 0s, .try_timeout = 100ms}, core::Sharing::readers};
  const Caller& stale = call(request);
  nodes->advance(60ms);
  call(request);
  start("b");
  nodes->sent.clear();
  each(kGranted);
  each(kGranted);
  EXPECT_EQ(locks_in<core::JoinRequest>() + locks_in<core::AcquireRequest>(), "ab");
  nodes->advance(40ms);
  EXPECT_EQ(error_of(stale), ErrorCode::too_slow);
  EXPECT_TRUE(stale.error.value().nodes.empty());
}

}  // namespace
}  // namespace redlock::client::test
