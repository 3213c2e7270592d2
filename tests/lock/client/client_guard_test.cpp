// The guard in the client: it decides which votes count, has nodes verified, and makes them settle. If this
// machine's clock stood still, it ends all leases.
//
// Comments such as L4 after a test name the rule of docs/internals/protocol.md that it checks.
#include <gtest/gtest.h>

#include "redlock/duration.h"
#include "tests/lock/client/guarded_client.h"
#include "tests/support/mentions.h"
#include "tests/support/substrings.h"

namespace redlock::client::test {
namespace {

using core::node_at;
using redlock::test::mentions;

TEST_F(ClientGuardTest, VotesOfHealthyNodesCount) {
  Caller a(host);
  a.acquire("x");
  host.finish_iteration();
  answer(0, kGranted, reading(0));
  answer(1, kGranted, reading(1));
  EXPECT_TRUE(a.lease);
  answer(2, kGranted, reading(2));
}

TEST_F(ClientGuardTest, VotesOfNodesThatForgotLocksDoNotCount) {
  Caller a(host);
  a.acquire("x", {.wait = 0ms});
  host.finish_iteration();
  auto forgot = reading(0);
  forgot.mark_state = core::MarkState::missing;
  answer(0, kGranted, forgot);
  auto settling = reading(1);
  settling.settling = true;
  settling.settling_left = 7s;
  answer(1, kGranted, settling);
  ASSERT_TRUE(a.error);
  EXPECT_EQ(a.error->code, ErrorCode::settling);
  EXPECT_EQ(a.error->time_left, 7s) << "one more vote is enough, and this node settles first";
  EXPECT_EQ(a.error->nodes[1].cause, Cause::settling);
  answer(2, kGranted, reading(2));
  // The client removes the keys from all three nodes, as after any failed attempt.
  int removed = 0;
  for (const auto& sent : host.sent) removed += sent.hand_over() == core::HandOver::not_queued ? 1 : 0;
  EXPECT_EQ(removed, 3);
}

// The only nodes that report another holder are settling, so their votes do not count. The error is therefore
// `settling`, not `contended`.
TEST_F(ClientGuardTest, AHeldKeyOnASettlingNodeIsNoContention) {
  Caller a(host);
  a.acquire("x", {.wait = 0ms});
  host.finish_iteration();
  for (const int node : {0, 1}) {
    auto settling = reading(node);
    settling.settling = true;
    settling.settling_left = 3s;
    answer(node, kHeld, settling);
  }
  ASSERT_TRUE(a.error);
  EXPECT_EQ(a.error->code, ErrorCode::settling);
}

TEST_F(ClientGuardTest, OtherDeploymentSettingsEndTheWaitWithBothInTheError) {
  Caller a(host);
  a.acquire("x");
  host.finish_iteration();
  deployment = core::Deployment("shop");
  answer(0, kGranted, reading(0));
  answer(1, kGranted, reading(1));
  ASSERT_TRUE(a.error) << "waiting does not help";
  EXPECT_EQ(a.error->code, ErrorCode::invalid);
  EXPECT_THAT(a.error->message(),
              HasSubstr("deployment shop; this client has 3 nodes, max_ttl 30s, deployment default"));
}

TEST_F(ClientGuardTest, ANodeOfThisDeploymentIsNotReportedAsForeign) {
  Caller a(host);
  a.acquire("x");
  host.finish_iteration();
  auto foreign = reading(0);
  foreign.mark.settings.deployment = core::Deployment("shop");
  answer(0, kGranted, foreign);
  answer(1, kGranted, reading(1));
  ASSERT_TRUE(a.error);
  EXPECT_EQ(a.error->code, ErrorCode::invalid);
  EXPECT_THAT(a.error->nodes[0].text, HasSubstr("deployment shop"));
  EXPECT_TRUE(mentions(a.error->nodes[1].text, {"match", "node 1"}));
  EXPECT_FALSE(mentions(a.error->nodes[1].text, {"shop"}));
}

TEST_F(ClientGuardTest, ANodeThatForgotLocksIsMadeToSettleOnce) {
  host.event([&](Client& client) { client.on_node_down(node_at(0)); });
  host.event([&](Client& client) { client.on_identified(node_at(0), {9, 9}); });
  auto found = verification(0);
  found.server = {9, 9};
  host.event([&](Client& client) { client.on_verified(node_at(0), &found); });
  ASSERT_EQ(host.orders.size(), 1U);
  EXPECT_EQ(host.orders[0].first, node_at(0));
  EXPECT_TRUE(host.orders[0].second.settle);
  host.event([&](Client& client) { client.on_verified(node_at(0), &found); });
  EXPECT_EQ(host.orders.size(), 1U) << "the first order is still under way";
  host.event([&](Client& client) { client.on_order_result(node_at(0), core::OrderResult::done); });
  EXPECT_FALSE(host.verifications.empty());
}

TEST_F(ClientGuardTest, IdleClientOnlyReadsClocks) {
  host.advance(59s);
  EXPECT_TRUE(host.clock_readings.empty());
  host.advance(1s);
  EXPECT_EQ(host.clock_readings.size(), 3U);
  EXPECT_TRUE(host.verifications.empty());
}

TEST_F(ClientGuardTest, ClientIsInUseWhileADetachedLockLasts) {
  Caller a(host);
  hold(a);
  host.client->detach(a.call);
  host.finish_iteration();
  for (int i = 0; i < 3; ++i) host.answer(node_at(i), kGranted);
  ASSERT_TRUE(host.client->quiet());
  int verified = 0;
  for (int second = 0; second < 60; ++second) {
    host.advance(1s);
    verified += host.verifications.empty() ? 0 : 1;
    answer_verifications();
  }
  EXPECT_GE(verified, 9) << "as long as the ttl";
  EXPECT_LE(verified, 12);
}

TEST_F(ClientGuardTest, NodesAreVerifiedEverySecondWhileTheClientIsUsed) {
  Caller a(host);
  hold(a);
  host.advance(1s);
  EXPECT_EQ(host.verifications.size(), 3U);
  answer_verifications();
  host.advance(1s);
  EXPECT_EQ(host.verifications.size(), 3U);
  host.event([&](Client& client) { client.on_verified(node_at(0), nullptr); });
  a.release();
  host.finish_iteration();
  for (int i = 0; i < 3; ++i) host.answer(node_at(i), kGranted);
  EXPECT_TRUE(host.client->quiet()) << "verifications do not keep a client from closing";
}

TEST_F(ClientGuardTest, LeasesAreLostWhenTheClientsClockStoodStill) {
  Caller a(host);
  hold(a);
  clock_ahead = 40s;
  host.advance(1s);
  answer_verifications();
  host.advance(10ms);
  answer_verifications();
  host.finish_iteration();
  EXPECT_EQ(a.losses, 1);
  Caller b(host);
  b.acquire("y", {.wait = 0ms});
  host.finish_iteration();
  for (int i = 0; i < 3; ++i)
    while (host.outstanding(node_at(i)) > 0) answer(i, kGranted, reading(i));
  ASSERT_TRUE(b.error);
  EXPECT_EQ(b.error->code, ErrorCode::settling);
  EXPECT_EQ(b.error->nodes[0].cause, Cause::own_clock);
}

// The checks show that this machine's clock stood still, so the keys may have expired. The lease must end at
// once, not only when the votes arrive: nodes that refuse all requests send no votes.
TEST_F(ClientGuardTest, AHolderLearnsAtOnceThatACheckEndedItsLease) {  // L4
  Caller a(host);
  hold(a);
  clock_ahead = 40s;
  for (int look = 0; look < 2; ++look) {
    for (int i = 0; i < 3; ++i) host.event([&](Client& client) { client.on_check(node_at(i), reading(i)); });
    host.time = host.time + 10ms;
  }
  EXPECT_EQ(a.losses, 1);
}

TEST_F(ClientGuardTest, AKeyThatOutlivesEveryTtlIsTrimmed) {
  Caller a(host);
  a.acquire("x", {.wait = 0ms, .want_time_left = true});
  host.finish_iteration();
  auto held = kHeld;
  held.time_left = core::max_key_lifetime(30s);
  answer(0, held, reading(0));
  EXPECT_TRUE(host.trims.empty());
  held.time_left += 1ms;
  answer(1, held, reading(1));
  ASSERT_EQ(host.trims.size(), 1U);
  EXPECT_EQ(host.trims[0], std::make_tuple(node_at(1), std::string("lock:x"), core::max_key_lifetime(30s)));
}

TEST_F(ClientGuardTest, ARefusedClientNeitherTrimsNorAsksForVotes) {  // I1
  Caller a(host);
  a.acquire("x", {.want_time_left = true});
  host.finish_iteration();
  EXPECT_FALSE(host.client->withheld(node_at(0), core::AcquireRequest{}));
  auto held = kHeld;
  held.time_left = 1h;
  auto foreign = reading(0);
  foreign.mark.settings.max_ttl = 1h;
  answer(0, held, foreign);
  EXPECT_TRUE(host.trims.empty());
  EXPECT_TRUE(host.client->withheld(node_at(0), core::AcquireRequest{}));
  EXPECT_FALSE(host.client->withheld(node_at(0), core::RemoveRequest{})) << "it still cleans up";
}

TEST_F(ClientGuardTest, ALateHandOverDoesNotHideThatANodeWasHealed) {  // I3
  FakeHost queued{3, 10000, {true, {0, 30s, deployment}, 0ms}, core::waiter_of(1)};
  for (int i = 0; i < 3; ++i) {
    const auto found = verification(i);
    queued.event([&](Client& client) {
      client.on_identified(node_at(i), run_id(i));
      client.on_verified(node_at(i), &found);
      client.on_check(node_at(i), found.reading);
    });
  }
  Caller a(queued);
  a.acquire("x");
  queued.finish_iteration();
  for (int i = 0; i < 3; ++i) queued.answer(node_at(i), kHeld);
  queued.finish_iteration();
  const auto enter = queued.sent.back().as<core::EnterRequest>();
  const auto earlier = reading(0);
  auto foreign = verification(0);
  foreign.reading.mark.settings.nodes = 1;
  queued.event([&](Client& client) { client.on_verified(node_at(0), &foreign); });
  queued.event([&](Client& client) {
    client.on_hand_over(node_at(0), "lock:x", {enter.token, enter.heartbeat}, &earlier);
  });
  queued.client->cancel(a.call);
  queued.finish_iteration();
  for (int i = 0; i < 3; ++i)
    while (queued.outstanding(node_at(i)) > 0) queued.answer(node_at(i), kGranted);
  ASSERT_TRUE(queued.client->quiet());
  queued.verifications.clear();
  queued.advance(1s);
  EXPECT_EQ(queued.verifications.size(), 3U) << "the idle client keeps verifying";
}

TEST_F(ClientGuardTest, AnExtensionByTokenNeverShortensTheKey) {  // I1
  host.client->extend_by_token(*LockName::make("x"), {1, 2}, 1s, [](const auto&...) {});
  host.finish_iteration();
  ASSERT_FALSE(host.sent.empty());
  EXPECT_FALSE(host.sent.back().as<core::ExtendRequest>().trims_ttl);
}

TEST_F(ClientGuardTest, NamesThatCouldBeTheGuardsKeysAreRefused) {
  ClientConfig config;
  config.node_labels = {"a"};
  Client client(host, config);  // without a prefix, so the lock's key is just its name
  const auto refused = client.acquire({*LockName::make("redlock:guard")}, [](const auto&) {}, {});
  ASSERT_FALSE(refused);
  EXPECT_EQ(refused.error().code, ErrorCode::invalid);
}

TEST_F(ClientGuardTest, AWaitingCallKeepsItsDeadlineWhenTheClockStoodStill) {  // L2
  Caller head(host), waiter(host);
  head.acquire("x");
  host.finish_iteration();
  waiter.acquire("x", {.wait = 2s});
  host.finish_iteration();
  clock_ahead = 60s;
  for (int i = 0; i < 3; ++i) {
    const auto found = verification(i);
    host.event([&](Client& client) { client.on_verified(node_at(i), &found); });
  }
  host.advance(1900ms);
  EXPECT_EQ(waiter.answers, 0);
  host.advance(200ms);
  EXPECT_EQ(waiter.answers, 1);
}

}  // namespace
}  // namespace redlock::client::test
