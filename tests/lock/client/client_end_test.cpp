// How calls and leases end: by release, loss, detach or close, also at any point while requests are under
// way. Every callback runs once, and no key is left on a node.
//
// Comments such as L4 after a test name the rule of docs/internals/protocol.md that it checks.
#include <gtest/gtest.h>

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "tests/lock/client/caller.h"
#include "tests/support/mentions.h"
#include "tests/support/substrings.h"

namespace redlock::client::test {
namespace {

using core::node_at;
using core::Reply;
using redlock::test::mentions;

TEST_F(ClientTest, CallsOnAStaleLeaseFailAndSendNothing) {
  Caller a(host), b(host);
  hold(a);
  a.release();
  host.finish_iteration();
  settle();
  EXPECT_EQ(a.released, Released::released);
  hold(b, "y");  // b's call reuses the memory of a's, but a's id must not find it
  const auto before = host.sent.size();
  a.release();
  a.extend();
  host.client->cancel(a.call);
  host.client->detach(a.call);
  host.finish_iteration();
  EXPECT_EQ(host.sent.size(), before);
  EXPECT_EQ(a.releases, 2);
  EXPECT_EQ(a.released, Released::already_gone);
  EXPECT_EQ(a.extensions, 1);
  EXPECT_EQ(a.error->code, ErrorCode::lost);
  b.extend();
  host.finish_iteration();
  all(kGranted);
  EXPECT_TRUE(b.extended);
}

TEST_F(ClientTest, ReleaseNeedsNoCallback) {
  Caller a(host);
  hold(a);
  host.client->release(a.call, nullptr);
  host.finish_iteration();
  settle();
  EXPECT_TRUE(host.client->quiet());
}

TEST_F(ClientTest, ReleasingAnExpiredLeaseReportsItLostAndAlreadyGone) {  // L4
  Caller a(host);
  hold(a, "x", {.watchdog = false});
  host.stop(10s, 10s);
  a.release();
  host.finish_iteration();
  EXPECT_EQ(a.losses, 1);
  EXPECT_EQ(a.releases, 1);
  EXPECT_EQ(a.released, Released::already_gone);
  EXPECT_EQ(host.sent.back().hand_over(), core::HandOver::not_queued);
  settle();
  EXPECT_TRUE(host.client->quiet());
}

TEST_F(ClientTest, LossEndsAnExtensionByHandAndEachIsReportedOnce) {
  Caller a(host);
  hold(a);
  a.extend();
  host.finish_iteration();
  host.answer(node_at(0), kHeld);
  host.answer(node_at(1), kHeld);
  EXPECT_EQ(a.extensions, 1);
  EXPECT_EQ(a.error->code, ErrorCode::lost);
  EXPECT_EQ(a.losses, 1);
  settle();
  host.advance(1min);
  EXPECT_EQ(a.losses, 1);
}

TEST_F(ClientTest, ALossByMaxHoldSaysSo) {
  for (const bool is_reached : {true, false}) {
    FakeHost nodes(3);
    Caller a(nodes);
    a.acquire("x", {.max_hold = is_reached ? 3s : 60s});
    nodes.finish_iteration();
    for (int i = 0; i < 3; ++i) nodes.answer(node_at(i), kGranted);
    nodes.finish_iteration();
    nodes.stop(20s, 20s);
    a.extend();
    nodes.finish_iteration();
    ASSERT_TRUE(a.error);
    EXPECT_EQ(has_substr(a.error->message(), "max_hold"), is_reached) << a.error->message();
  }
}

TEST_F(ClientTest, ALossBySuspendSaysSo) {
  struct Row {
    core::Micros boot, raw;
    const char* reason;
  };
  for (const Row& row :
       {Row{12min + 30s, 1s, "suspended for 12m 29s,"}, Row{61s + 5ms, 0s, "suspended for 1m 1s,"},
        Row{12min, 12min, nullptr}, Row{10s, 9900ms, nullptr}}) {
    FakeHost nodes(3);
    Caller a(nodes);
    a.acquire("x");
    nodes.finish_iteration();
    for (int i = 0; i < 3; ++i) nodes.answer(node_at(i), kGranted);
    nodes.finish_iteration();
    nodes.stop(row.boot, row.raw);
    a.extend();
    nodes.finish_iteration();
    ASSERT_TRUE(a.error);
    EXPECT_EQ(a.error->code, ErrorCode::lost);
    const std::string text = a.error->message();
    EXPECT_EQ(has_substr(text, "suspended"), row.reason != nullptr) << text;
    if (row.reason != nullptr) {
      EXPECT_THAT(text, HasSubstr(row.reason));
    }
  }
}

TEST_F(ClientTest, TheLogWarnsOnceBeforeALeaseThatCannotBeExtendedEnds) {
  Caller a(host), b(host);
  hold(a);
  hold(b, "other");
  for (int i = 0; i < 2; ++i) host.break_connection(node_at(i), Cause::timed_out);
  host.advance(4s);
  EXPECT_TRUE(host.errors.empty()) << "more than half is left";
  host.advance(3s);
  ASSERT_EQ(host.errors.size(), 1U);
  EXPECT_EQ(a.losses, 0);
  EXPECT_TRUE(mentions(host.errors[0], {"extended", "expires", "node 1"}));
  host.advance(10s);
  EXPECT_EQ(a.losses + b.losses, 2);
  EXPECT_EQ(host.errors.size(), 1U);
}

TEST_F(ClientTest, ADetachedLeaseKeepsAFullTtlForItsNextHolder) {
  Caller a(host), b(host);
  hold(a);
  a.extend();
  host.finish_iteration();
  b.acquire("x");
  const auto before = host.sent.size();
  host.client->detach(a.call);
  host.finish_iteration();
  EXPECT_EQ(a.extensions, 1);
  EXPECT_EQ(a.losses, 0);
  ASSERT_EQ(host.sent.size(), before + 6);
  EXPECT_TRUE(host.sent[before].is<core::ExtendRequest>());
  EXPECT_FALSE(host.sent[before].as<core::ExtendRequest>().heal) << "the lock may have been released by then";
  EXPECT_TRUE(host.sent.back().is<core::AcquireRequest>()) << "the next caller begins";
  settle();
  EXPECT_EQ(a.heartbeats, 0);
  EXPECT_EQ(b.answers, 1);
}

// Closes the client while there is one call in each state: held, extending, attempting, backing off, queued,
// by token.
TEST_F(ClientTest, CloseEndsEverythingExactlyOnce) {
  Caller held(host), extending(host), attempting(host), backing_off(host), queued(host), late(host);
  hold(held, "held");
  hold(extending, "extending");
  extending.extend();
  attempting.acquire("attempting");
  queued.acquire("held");
  host.finish_iteration();
  // The nodes do not answer the extension in time.
  for (int i = 0; i < 3; ++i) EXPECT_TRUE(host.answer(node_at(i), kTimedOut));
  backing_off.acquire("backing off");
  int by_token = 0;
  host.client->release_by_token(*LockName::make("t"), {0, 99}, [&](Released, const auto&) { ++by_token; });
  host.client->extend_by_token(*LockName::make("t"), {0, 99}, 1s,
                               [&](const auto&, const auto&) { ++by_token; });
  host.finish_iteration();
  host.client->close();
  late.acquire("late");
  EXPECT_EQ(late.refused->code, ErrorCode::closed);
  host.finish_iteration();
  for (Caller* waiting : {&attempting, &backing_off, &queued}) {
    EXPECT_EQ(waiting->answers, 1);
    EXPECT_EQ(waiting->error->code, ErrorCode::closed);
  }
  settle();
  host.advance(1min);
  settle();
  EXPECT_EQ(extending.extensions, 1);
  EXPECT_EQ(by_token, 2);
  EXPECT_EQ(held.losses + extending.losses, 0);
  for (Caller* waiting : {&attempting, &backing_off, &queued}) EXPECT_EQ(waiting->answers, 1);
  EXPECT_TRUE(host.client->quiet());
  host.client->close();  // a second close() has no effect
  host.finish_iteration();
  EXPECT_TRUE(host.client->quiet());
}

// Two callers want the same lock. Each case takes a different number of steps, and then cancels, releases,
// detaches or closes. Once the nodes have answered, the client must have nothing left to do.
TEST(ClientInterrupted, EveryCallbackRunsOnceAfterAnyInterruption) {
  constexpr int kMoves = 12;
  for (int prefix = 0; prefix <= kMoves; ++prefix) {
    for (int interruption = 0; interruption < 4; ++interruption) {
      SCOPED_TRACE(testing::Message() << "prefix " << prefix << ", interruption " << interruption);
      FakeHost host(3);
      Caller a(host), b(host);
      const auto answer = [&](int node, const Reply& reply) {
        host.answer(node_at(node), reply);
        host.finish_iteration();
      };
      const std::function<void()> moves[kMoves] = {[&] { a.acquire("x", {.ttl = 3s}); },
                                                   [&] { host.finish_iteration(); },
                                                   [&] { b.acquire("x"); },
                                                   [&] { answer(0, kGranted); },
                                                   [&] { answer(1, kTimedOut); },
                                                   [&] { answer(2, kHeld); },
                                                   [&] { host.advance(3ms); },
                                                   [&] { answer(1, kGranted); },
                                                   [&] { answer(0, kGranted); },
                                                   [&] { host.break_connection(node_at(2)); },
                                                   [&] { host.advance(1s); },
                                                   [&] { host.node_up(node_at(2)); }};
      for (int i = 0; i < prefix; ++i) moves[i]();
      const bool had_lease = a.lease.has_value();
      if (interruption == 0 && prefix > 0) host.client->cancel(a.call);
      if (interruption == 1 && prefix > 0) a.release();
      if (interruption == 2 && prefix > 0) host.client->detach(a.call);
      if (interruption == 3) host.client->close();
      host.finish_iteration();
      host.client->close();
      host.finish_iteration();
      for (int round = 0; round < 50; ++round) {
        host.node_up(node_at(2));
        for (int i = 0; i < 3; ++i)
          while (host.answer(node_at(i), kGranted)) host.finish_iteration();
        host.advance(1s);
      }
      EXPECT_EQ(a.answers, prefix > 0 ? 1 : 0);
      EXPECT_EQ(b.answers, prefix > 2 ? 1 : 0);
      EXPECT_EQ(a.releases, interruption == 1 && prefix > 0 ? 1 : 0);
      EXPECT_LE(a.losses, had_lease ? 1 : 0);
      EXPECT_TRUE(host.client->quiet());
    }
  }
}

// Nothing was sent to the dead nodes. So no key can be there, and no removal is needed.
TEST_F(ClientTest, AttemptsOnDeadNodesLeaveNothingToRemove) {
  for (int i = 0; i < 3; ++i) host.break_connection(node_at(i));
  Caller a(host);
  a.acquire("x");
  host.finish_iteration();
  host.advance(1s);  // time for hundreds of attempts
  EXPECT_GT(host.sent.size(), 100U);
  host.client->cancel(a.call);
  host.finish_iteration();
  EXPECT_EQ(a.answers, 1);
  EXPECT_TRUE(host.client->quiet());
  const auto before = host.sent.size();
  for (int i = 0; i < 3; ++i) host.node_up(node_at(i));
  EXPECT_EQ(host.sent.size(), before);
}

}  // namespace
}  // namespace redlock::client::test
