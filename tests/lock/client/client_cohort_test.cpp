// A released lease passes to the next caller of the same client (docs/internals/waiting.md, "Cohorts"): what
// the callers, the observer and the nodes see of that. tests/lock/core/lease/cohort_test.cpp tests when it
// may.
#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <vector>

#include "lock/core/messages/holder_note.h"
#include "redlock/observer.h"
#include "tests/lock/client/caller.h"

namespace redlock::client::test {
namespace {

class ClientCohortTest : public testing::Test {
 protected:
  struct Events final : Observer {
    void on_lock(const LockEvent& event) override { all.push_back(event); }
    std::vector<LockEvent> all;
  };

  ClientCohortTest() {
    host.wall_time = 1h;
    for (int i = 0; i < 3; ++i) host.node_up(core::node_at(i));
  }
  // The nodes grant the lock to `a` while `b` and `c` wait.
  void form(const AcquireOptions& for_a = {}, const AcquireOptions& for_b = {}) {
    a.acquire("x", for_a);
    b.acquire("x", for_b);
    c.acquire("x");
    host.finish_iteration();
    answer_all(kGranted);
    ASSERT_TRUE(a.lease);
  }
  void answer_all(const core::Reply& reply) {
    for (int i = 0; i < 3; ++i) host.answer(core::node_at(i), reply);
    host.finish_iteration();
  }
  // Returns true if the release needed no request.
  bool passes(Caller& holder) {
    const auto before = host.sent.size();
    holder.release(TokenIs::secret);
    host.finish_iteration();
    return host.sent.size() == before;
  }

  std::shared_ptr<Events> events = std::make_shared<Events>();
  FakeHost host{3, 10000, {}, core::kNobody, [this](ClientConfig& config) {
                  config.observer = events;
                  config.holder = core::holder_identity("app7", "shop", 4711);
                }};
  Caller a{host}, b{host}, c{host};
};

TEST_F(ClientCohortTest, WaitersTakeTurnsAndALatecomerGoesThroughTheNodes) {  // L8
  form();
  Caller late(host);
  late.acquire("x");
  ASSERT_TRUE(passes(a));
  EXPECT_EQ(a.released, Released::released);
  EXPECT_TRUE(b.lease);
  EXPECT_FALSE(c.lease);
  ASSERT_TRUE(passes(b));
  ASSERT_TRUE(c.lease);
  ASSERT_FALSE(passes(c));
  EXPECT_EQ(host.sent[3].hand_over(), core::HandOver::ours_or_free);
  EXPECT_EQ(core::token_of(host.sent[3].request), c.lease->token);
  EXPECT_FALSE(late.lease);
  answer_all(kGranted);
  answer_all(kGranted);
  ASSERT_TRUE(late.lease);
  EXPECT_NE(late.lease->token, c.lease->token);
  ASSERT_FALSE(passes(late));
  answer_all(kGranted);
  EXPECT_TRUE(host.client->quiet());
}

TEST_F(ClientCohortTest, AFormerHolderCanNeitherReleaseNorExtendNorDetach) {  // S14
  form();
  a.release(TokenIs::secret);
  a.extend();  // the release has not begun yet
  host.finish_iteration();
  ASSERT_TRUE(b.lease);
  EXPECT_EQ(a.extensions, 1);
  a.extend();
  a.release(TokenIs::secret);
  host.client->detach(a.call);
  host.finish_iteration();
  EXPECT_EQ(a.extensions, 2);
  EXPECT_EQ(a.error->code, ErrorCode::lost);
  EXPECT_EQ(a.released, Released::already_gone);
  EXPECT_EQ(host.sent.size(), 3U);
  EXPECT_FALSE(c.lease);
  EXPECT_TRUE(passes(b));
}

TEST_F(ClientCohortTest, OnlyTheCurrentHolderLearnsOfExtensionsAndOfTheLoss) {  // L4
  form();
  ASSERT_TRUE(passes(a));
  host.advance(4s);
  answer_all(kGranted);
  host.advance(4s);
  answer_all(kHeld);
  EXPECT_EQ(b.heartbeats, 1);
  EXPECT_EQ(b.losses, 1);
  EXPECT_EQ(a.heartbeats + a.losses + c.losses, 0);
  EXPECT_FALSE(c.lease);
}

TEST_F(ClientCohortTest, APassedLeaseEndsAtItsOwnMaxHold) {  // L4
  form({}, {.max_hold = 50ms});
  ASSERT_TRUE(passes(a));
  host.advance(50ms);
  EXPECT_EQ(b.losses, 1);
}

TEST_F(ClientCohortTest, ACancelledOrExpiredCallIsSkipped) {  // L2
  Caller d(host);
  a.acquire("x");
  b.acquire("x", {.wait = 5ms});
  c.acquire("x");
  d.acquire("x", {.wait = 15ms});
  host.finish_iteration();
  answer_all(kGranted);
  host.advance(5ms);
  host.client->cancel(c.call);
  const CallId call = d.call;
  ASSERT_TRUE(passes(a));
  EXPECT_EQ(b.error->code, ErrorCode::contended);
  EXPECT_EQ(c.error->code, ErrorCode::cancelled);
  ASSERT_TRUE(d.lease);
  ASSERT_FALSE(passes(d));
  answer_all(kGranted);
  EXPECT_TRUE(host.client->quiet());
  host.client->cancel(call);
  host.advance(1s);
  EXPECT_EQ(d.answers, 1);
}

TEST_F(ClientCohortTest, ACallThatIsCancelledRightAfterTheReleaseGetsNoLease) {
  form();
  a.release(TokenIs::secret);
  host.client->cancel(b.call);
  host.finish_iteration();
  ASSERT_TRUE(b.error);
  EXPECT_EQ(b.error->code, ErrorCode::cancelled);
}

TEST_F(ClientCohortTest, AClientThatClosesPassesNothingOn) {
  form();
  a.release(TokenIs::secret);
  host.client->close();
  host.finish_iteration();
  EXPECT_FALSE(b.lease);
  EXPECT_EQ(b.error->code, ErrorCode::closed);
}

TEST_F(ClientCohortTest, ACallForSeveralLocksGetsItsOwnToken) {
  std::optional<Granted> both;
  a.acquire("x");
  const std::vector names{*LockName::make("x"), *LockName::make("y")};
  ASSERT_TRUE(host.client->acquire({.name = names[0], .all = names},
                                   [&](const expected<Granted, Error>& result) { both = result.value(); },
                                   {}));
  host.finish_iteration();
  while (host.outstanding(core::node_at(0)) > 0) answer_all(kGranted);
  ASSERT_TRUE(a.lease);
  EXPECT_FALSE(passes(a));
  while (host.outstanding(core::node_at(0)) > 0) answer_all(kGranted);
  ASSERT_TRUE(both);
  EXPECT_NE(both->tokens()[0], a.lease->token);
}

TEST_F(ClientCohortTest, ACallWithATokenPrefixGoesThroughTheNodes) {
  a.acquire("x");
  b.acquire({.name = *LockName::make("x"), .token_prefix = 7});
  host.finish_iteration();
  answer_all(kGranted);
  EXPECT_FALSE(passes(a));
}

TEST_F(ClientCohortTest, TheNodesStoreTheNoteOfTheCurrentHolder) {
  form({.note = "first"}, {.note = "second"});
  ASSERT_TRUE(passes(a));
  host.advance(4s);
  answer_all(kGranted);
  ASSERT_FALSE(host.notes.empty());
  EXPECT_EQ(core::read_holder_text(host.notes.back().text).value().note, "second");
}

TEST_F(ClientCohortTest, TheNoteGetsTheFirstFencingTokenAtOnceAndLaterOnesWithAnExtension) {
  const auto noted = [&] { return core::read_holder_text(host.notes.back().text).value().fencing_token; };
  for (Caller* caller : {&a, &b}) caller->acquire("x", {.fencing = true, .value = "v"});
  host.finish_iteration();
  answer_all({.kind = core::ReplyKind::granted, .fencing = 5000, .skipped = 999});
  const auto first = static_cast<std::uint64_t>(a.lease.value().fencing);
  EXPECT_EQ(noted(), first);
  ASSERT_TRUE(passes(a));
  EXPECT_EQ(noted(), first);
  host.advance(4s);
  answer_all(kGranted);
  EXPECT_EQ(noted(), static_cast<std::uint64_t>(b.lease.value().fencing));
}

TEST_F(ClientCohortTest, AStoredNoteIsSharedOnlyIfItIsTheSame) {
  a.acquire("x", {.note = "same", .value = "v"});
  b.acquire("x", {.note = "same", .value = "v"});
  c.acquire("x", {.note = "other", .value = "v"});
  host.finish_iteration();
  answer_all(kGranted);
  EXPECT_TRUE(passes(a));
  EXPECT_FALSE(passes(b));
}

TEST_F(ClientCohortTest, ACallerWithAnotherValueGoesThroughTheNodes) {
  form({}, {.value = "v"});
  EXPECT_FALSE(passes(a));
}

TEST_F(ClientCohortTest, TheObserverSeesTheReleaseAndThenTheNextGrant) {
  form({.request_id = "a"}, {.request_id = "b"});
  host.stop(3ms, 3ms);
  events->all.clear();
  ASSERT_TRUE(passes(a));
  ASSERT_EQ(events->all.size(), 2U);
  const LockEvent& released = events->all[0];
  const LockEvent& acquired = events->all[1];
  EXPECT_EQ(released.kind, LockEventKind::released);
  EXPECT_EQ(released.request_id, "a");
  EXPECT_EQ(released.held, 3ms);
  EXPECT_EQ(released.released, Released::released);
  EXPECT_EQ(acquired.kind, LockEventKind::acquired);
  EXPECT_EQ(acquired.request_id, "b");
  EXPECT_EQ(acquired.waited, 3ms);
  EXPECT_EQ(acquired.locks_held, 1U);
  EXPECT_EQ(acquired.calls_waiting, 1U);
}

// The request to the third node was never sent, which the client learns only after the lease has passed on.
TEST_F(ClientCohortTest, LateRepliesToTheGrantStillReachTheLease) {  // L3
  a.acquire("x");
  b.acquire("x");
  host.finish_iteration();
  for (int i = 0; i < 2; ++i) host.answer(core::node_at(i), kGranted);
  ASSERT_TRUE(passes(a));
  host.break_connection(core::node_at(2), Cause::not_connected);
  ASSERT_FALSE(passes(b));
  answer_all(kGranted);
  EXPECT_TRUE(host.client->quiet()) << "it waits for a node that cannot have a key";
}

}  // namespace
}  // namespace redlock::client::test
