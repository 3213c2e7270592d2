// Several callers of one client want the same lock (docs/internals/waiting.md, "The queue"). The client
// serves them in order, limits how many may wait, and ends their calls at the deadlines.
//
// Comments such as L5 after a test name the rule of docs/internals/protocol.md that it checks.
#include <gtest/gtest.h>

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "tests/lock/client/caller.h"

namespace redlock::client::test {
namespace {

TEST_F(ClientTest, CallersAreServedInOrderAndTheNextBeginsInTheSameIteration) {  // L5
  std::vector<std::unique_ptr<Caller>> callers;
  std::vector<int> order;
  for (int i = 0; i < 20; ++i) {
    callers.push_back(std::make_unique<Caller>(host));
    callers.back()->then = [&order, i] { order.push_back(i); };
    callers.back()->acquire("x");
  }
  host.finish_iteration();
  EXPECT_EQ(host.sent.size(), 3U);  // one request for each node: only the first caller asks
  for (int i = 0; i < 20; ++i) {
    all(kGranted);
    ASSERT_EQ(order.size(), static_cast<std::size_t>(i + 1));
    const auto before = host.sent.size();
    callers[static_cast<std::size_t>(i)]->release();
    host.one_iteration_end();
    const bool last = i == 19;
    ASSERT_EQ(host.sent.size(), before + (last ? 3 : 6));
    EXPECT_EQ(host.sent[before].hand_over(), core::HandOver::ours_or_free);
    if (!last) {
      EXPECT_TRUE(host.sent[before + 3].is<core::AcquireRequest>());  // the next caller's, after the release
    }
    all(kGranted);
  }
  for (int i = 0; i < 20; ++i) EXPECT_EQ(order[static_cast<std::size_t>(i)], i);
  EXPECT_TRUE(host.client->quiet());
}

// The client sends the release at the end of the loop iteration. So a call with `wait` = 0 in the same
// iteration still comes after it, and may get the lock.
TEST_F(ClientTest, ATryAfterAReleaseInTheSameIterationIsNotContended) {
  Caller holder(host), tries(host), late(host);
  holder.acquire("x");
  host.finish_iteration();
  all(kGranted);
  holder.release();
  tries.acquire("x", {.wait = 0ms});
  late.acquire("x", {.wait = 0ms});
  host.finish_iteration();
  all(kGranted);
  all(kGranted);
  EXPECT_TRUE(tries.lease) << tries.error->message();
  ASSERT_TRUE(late.error) << "another call tries before it";
  EXPECT_EQ(late.error->code, ErrorCode::contended);
}

TEST_F(ClientTest, ACallThatIsRefusedRunsNoCallback) {
  FakeHost small(1, 1);
  Caller a(small), b(small), c(small);
  a.acquire("x");
  b.acquire("x");
  c.acquire("x");
  EXPECT_FALSE(b.refused);
  ASSERT_TRUE(c.refused);
  EXPECT_EQ(c.refused->code, ErrorCode::overloaded);
  small.client->close();
  small.finish_iteration();
  EXPECT_EQ(c.answers, 0);
  EXPECT_EQ(b.answers, 1);
  EXPECT_EQ(b.error->code, ErrorCode::closed);
}

TEST_F(ClientTest, AQueuedCallEndsByItsDeadlineWhileTheHeadHolds) {  // L2
  Caller a(host), b(host), c(host);
  hold(a);
  b.acquire("x", {.wait = 50ms});
  c.acquire("x", {.wait = 20ms});
  host.finish_iteration();
  ASSERT_TRUE(host.wake_wanted());
  host.advance(20ms);
  EXPECT_EQ(c.answers, 1);
  EXPECT_EQ(b.answers, 0);
  host.advance(30ms);
  EXPECT_EQ(b.answers, 1);
  EXPECT_EQ(b.error->code, ErrorCode::contended);
  a.release();
  host.finish_iteration();
  settle();
  EXPECT_TRUE(host.client->quiet());
}

TEST_F(ClientTest, ACallWhoseDeadlinePassedInTheQueueMakesNoAttempt) {
  Caller a(host), b(host);
  hold(a);
  b.acquire("x", {.wait = 50ms});
  host.finish_iteration();
  host.stop(60ms, 60ms);  // past b's deadline, without a wake-up
  const auto before = host.sent.size();
  a.release();
  host.finish_iteration();
  EXPECT_EQ(host.sent.size(), before + 3);
  EXPECT_EQ(b.answers, 1);
  settle();
}

}  // namespace
}  // namespace redlock::client::test
