// What the client does in a loop iteration (lock/client/client.h). It sends nothing from inside a call, and
// runs callbacks last and once. It reads the clocks for a lease's validity (T0) before the first request, and
// asks the host for the right wake-up.
//
// Comments such as S2 after a test name the rule of docs/internals/protocol.md that it checks.
#include <gtest/gtest.h>

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "tests/lock/client/caller.h"

namespace redlock::client::test {
namespace {

using core::node_at;
using core::ReplyKind;

TEST_F(ClientTest, NothingIsSentBeforeTheIterationEnds) {
  Caller a(host);
  a.acquire("x");
  EXPECT_TRUE(host.sent.empty());
  host.finish_iteration();
  ASSERT_EQ(host.sent.size(), 3U);
  for (const auto& sent : host.sent) {
    EXPECT_EQ(sent.key, "lock:x");
    EXPECT_TRUE(sent.is<core::AcquireRequest>());
    EXPECT_EQ(sent.cap, 2500ms);  // the longest time to wait for a reply, ttl/4
  }
  settle();
  EXPECT_EQ(a.answers, 1);
}

TEST_F(ClientTest, T0IsReadBeforeTheFirstSend) {  // S2
  Caller a(host);
  a.acquire("x");
  host.stop(40ms, 40ms);  // between the call and the end of the iteration
  const auto t0 = host.time;
  host.finish_iteration();
  host.stop(30ms, 30ms);
  all(kGranted);
  EXPECT_EQ(a.lease->valid_until, t0 + core::Micros(10s - 102ms));
}

TEST_F(ClientTest, TheGrantReportsWhatEachNodeAnswered) {
  Caller a(host);
  a.acquire("x");
  host.finish_iteration();
  host.stop(3ms, 3ms);
  host.answer(node_at(1), {ReplyKind::failed, Cause::loading}, "LOADING Redis is loading");
  host.answer(node_at(0), kGranted);
  host.answer(node_at(2), kGranted);
  ASSERT_TRUE(a.lease);
  ASSERT_EQ(a.lease->nodes.list().size(), 3U);
  EXPECT_EQ(a.lease->nodes.list()[0].node, "node 1");
  EXPECT_EQ(a.lease->nodes.list()[0].vote, Vote::granted);
  EXPECT_EQ(a.lease->nodes.list()[0].elapsed, 3ms);
  EXPECT_EQ(a.lease->nodes.list()[1].cause, Cause::loading);
  EXPECT_EQ(a.lease->nodes.list()[1].text, "LOADING Redis is loading");
  settle();
}

TEST_F(ClientTest, MessagesOfAnEarlierAttemptAreNotReportedWithALaterOne) {
  Caller a(host);
  a.acquire("x");
  host.finish_iteration();
  host.answer(node_at(0), kHeld);
  host.answer(node_at(1), kHeld);  // two refusals end the attempt before node 3 answers
  host.advance(3ms);               // the second attempt has been sent
  host.answer(node_at(2), {ReplyKind::failed, Cause::loading}, "LOADING");
  host.answer(node_at(0), kGranted);
  host.answer(node_at(1), kGranted);
  ASSERT_TRUE(a.lease);
  EXPECT_EQ(a.lease->nodes.list()[2].text, "");
  EXPECT_EQ(a.lease->nodes.list()[2].vote, Vote::pending);
  settle();
}

TEST_F(ClientTest, ACallMadeInACallbackIsSentAtTheEndOfTheIteration) {  // L2
  Caller a(host), b(host);
  a.then = [&] {
    const auto before = host.sent.size();
    b.acquire("y");
    a.release();
    EXPECT_EQ(host.sent.size(), before);
  };
  a.acquire("x");
  host.finish_iteration();
  const auto before = host.sent.size();
  host.answer(node_at(0), kGranted);
  host.answer(node_at(1), kGranted);
  EXPECT_EQ(host.sent.size(), before);
  EXPECT_EQ(a.releases, 0);
  host.one_iteration_end();
  EXPECT_EQ(host.sent.size(), before + 6);
  settle();
  EXPECT_EQ(a.releases, 1);
  EXPECT_EQ(b.answers, 1);
}

TEST_F(ClientTest, AChainOfCallbacksDoesNotBlockTheLoop) {
  FakeHost small(1);
  Caller a(small), b(small);
  a.acquire("x");
  small.finish_iteration();
  small.answer(node_at(0), kGranted);
  // `x` is taken, so each call with `wait` = 0 fails at the end of the loop iteration. The callback then
  // calls again. The next answer must not come before the end of the next iteration. Otherwise such a chain
  // of calls would block the loop.
  int tries = 0;
  std::function<void()> again = [&] {
    if (++tries < 5) {
      b.then = again;
      b.acquire("x", {.wait = 0ms});
    }
  };
  again();
  for (int iteration = 1; iteration <= 4; ++iteration) {
    EXPECT_EQ(b.answers, iteration - 1);
    small.one_iteration_end();
    EXPECT_EQ(b.answers, iteration);
    EXPECT_EQ(b.error->code, ErrorCode::contended);
  }
}

TEST_F(ClientTest, ExtendingBeforeTheGrantFailsAsLost) {
  Caller a(host);
  a.acquire("x");
  a.extend();
  host.finish_iteration();
  EXPECT_EQ(a.extensions, 1);
  EXPECT_EQ(a.error->code, ErrorCode::lost);
  all(kGranted);
  EXPECT_EQ(a.answers, 1);
}

TEST_F(ClientTest, TheWakeUpIsForTheEarliestTimer) {
  Caller a(host), b(host);
  hold(a, "x", {.ttl = 30s});
  const auto first = host.wake_wanted();
  ASSERT_TRUE(first);
  hold(b, "y", {.ttl = 3s});
  ASSERT_TRUE(host.wake_wanted());
  EXPECT_LT(host.wake_wanted()->boot, first->boot);
  host.advance(1s);
  EXPECT_TRUE(host.sent.back().is<core::ExtendRequest>());
  EXPECT_EQ(host.sent.back().key, "lock:y");
}

TEST_F(ClientTest, ASpuriousWakeIsHarmless) {
  Caller a(host);
  hold(a);
  const auto before = host.sent.size();
  for (int i = 0; i < 5; ++i) host.wake();
  EXPECT_EQ(host.sent.size(), before);
  ASSERT_TRUE(host.wake_wanted());  // the client still asks for its next wake-up
}

}  // namespace
}  // namespace redlock::client::test
