// Calls that wait in the nodes' queues (docs/internals/waiting.md): when the client subscribes, which
// hand-over messages count, and that all callers of a process compete for a lock as one client.
//
// Comments such as L5 after a test name the rule of docs/internals/protocol.md that it checks.
#include <gtest/gtest.h>

#include "tests/lock/client/caller.h"
#include "tests/support/mentions.h"

namespace redlock::client::test {
namespace {

using core::node_at;
using redlock::test::mentions;

constexpr core::Waiter kThisClient{77};

class ClientWaitTest : public ClientTest {
 protected:
  ClientWaitTest() : deployment("default") { make({}); }
  void make(const core::Guard::Setup& guard) {
    nodes = std::make_unique<FakeHost>(3, 10000, guard, kThisClient);
  }
  void each(const core::Reply& reply) {
    for (int i = 0; i < 3; ++i) EXPECT_TRUE(nodes->answer(node_at(i), reply)) << i;
    nodes->finish_iteration();
  }
  // All nodes refuse the call. It then enters their wait queues, and every node confirms that.
  void wait(Caller& caller, const AcquireOptions& options = {}) {
    caller.acquire("x", options);
    nodes->finish_iteration();
    each(kHeld);
    core::Reply waits = kHeld;
    waits.arrival = 5;
    each(waits);
  }
  void hand_over(int node, const core::HandOverMessage& hand_over, std::string_view key = "lock:x",
                 const core::Reading* reading = nullptr) {
    nodes->event([&](Client& client) { client.on_hand_over(node_at(node), key, hand_over, reading); });
    nodes->finish_iteration();
  }
  [[nodiscard]] core::HandOverMessage latest() const {
    const auto& request = nodes->sent.back().as<core::EnterRequest>();
    return {request.token, request.heartbeat, core::kNoFencing};
  }
  template <class Kind>
  [[nodiscard]] int count() const {
    int n = 0;
    for (const auto& sent : nodes->sent) n += sent.is<Kind>() ? 1 : 0;
    return n;
  }
  [[nodiscard]] int removed(core::HandOver hand_over) const {
    int n = 0;
    for (const auto& sent : nodes->sent) n += sent.hand_over() == hand_over ? 1 : 0;
    return n;
  }
  core::Reading reading(int node) const {
    core::Reading reading;
    reading.received = nodes->time;
    reading.node_time = core::Micros{1'700'000'000'000'000} + nodes->time.boot;
    reading.master = true;
    reading.history = {2, static_cast<std::uint64_t>(node + 1)};
    reading.mark_state = core::MarkState::present;
    reading.mark = {{1, static_cast<std::uint64_t>(node + 1)}, reading.history, 0, {3, 30s, deployment}};
    return reading;
  }

  core::Deployment deployment;
  std::unique_ptr<FakeHost> nodes;
};

TEST_F(ClientWaitTest, ARefusedCallSubscribesAndEntersTheWaitQueues) {
  Caller a(*nodes);
  a.acquire("x");
  nodes->finish_iteration();
  EXPECT_EQ(nodes->subscriptions, 0) << "nobody waits yet";
  each(kHeld);
  EXPECT_EQ(nodes->subscriptions, 1);
  EXPECT_TRUE(nodes->sent.back().is<core::EnterRequest>());
  EXPECT_EQ(nodes->sent.back().as<core::EnterRequest>().waiter, kThisClient);
  const auto entered = latest();
  hand_over(0, entered);
  EXPECT_FALSE(a.lease);
  hand_over(2, entered);
  ASSERT_TRUE(a.lease);
  EXPECT_EQ(count<core::AcquireRequest>(), 3) << "no further attempt was needed";
}

TEST_F(ClientWaitTest, HandOverMessagesForOthersDoNotCount) {
  Caller a(*nodes);
  wait(a);
  const auto entered = latest();
  hand_over(0, entered, "lock:y");
  hand_over(1, entered, "x");
  hand_over(1, {{0, 999}, entered.heartbeat, core::kNoFencing});
  hand_over(2, entered);
  EXPECT_FALSE(a.lease);
  hand_over(2, entered);  // the message is delivered twice
  EXPECT_FALSE(a.lease);
  hand_over(1, entered);
  EXPECT_TRUE(a.lease);
}

TEST_F(ClientWaitTest, TheNextCallerEntersTheWaitQueuesAfterTheRelease) {  // L5
  Caller a(*nodes), b(*nodes);
  wait(a);
  b.acquire("x");
  nodes->finish_iteration();
  const auto entered = latest();
  hand_over(0, entered);
  hand_over(1, entered);
  ASSERT_TRUE(a.lease);
  const auto before = nodes->sent.size();
  a.release();
  nodes->one_iteration_end();
  ASSERT_EQ(nodes->sent.size(), before + 6);
  EXPECT_EQ(nodes->sent[before].hand_over(), core::HandOver::ours_or_free);
  EXPECT_EQ(nodes->sent[before].as<core::RemoveRequest>().waiter, kThisClient);
  EXPECT_GT(nodes->sent[before].as<core::RemoveRequest>().proposal, core::kNoFencing)
      << "for the next holder";
  EXPECT_EQ(nodes->sent[before].as<core::RemoveRequest>().max_ttl, 30s);
  EXPECT_TRUE(nodes->sent[before + 3].is<core::EnterRequest>()) << "an attempt would be refused";
  each(kGranted);
  each(kGranted);
  EXPECT_TRUE(b.lease) << "no other client waits";
  // No other client kept the second call waiting. So the third call may expect a free lock, and first tries
  // to take it without the queue.
  Caller c(*nodes);
  c.acquire("x");
  nodes->finish_iteration();
  b.release();
  nodes->finish_iteration();
  EXPECT_TRUE(nodes->sent.back().is<core::AcquireRequest>());
}

// While a client has an adopted lease, another of its calls may wait in the nodes' queues. So the release
// must not exclude this client from the hand-over.
TEST_F(ClientWaitTest, AnAdoptedLeaseMayBeHandedToACallOfTheSameClient) {
  Caller waits(*nodes);
  wait(waits);
  CallId adopted;
  const auto granted = [&](expected<Granted, Error> lease) { adopted = lease->call; };
  const Token token{7, 7};
  ASSERT_TRUE(nodes->client->acquire({.name = *LockName::make("x"), .adopted = {{token, {}}}}, granted, {}));
  nodes->finish_iteration();
  for (int round = 0; round < 3; ++round) each(kGranted);
  nodes->client->release(adopted, {});
  nodes->finish_iteration();
  EXPECT_EQ(nodes->sent.back().hand_over(), core::HandOver::ours_or_free);
  EXPECT_EQ(nodes->sent.back().as<core::RemoveRequest>().waiter, core::kNobody);
  nodes->client->release_by_token(*LockName::make("x"), token, {});
  nodes->finish_iteration();
  EXPECT_EQ(nodes->sent.back().hand_over(), core::HandOver::ours);
  EXPECT_EQ(nodes->sent.back().as<core::RemoveRequest>().waiter, core::kNobody);
}

TEST_F(ClientWaitTest, OnlyTheLatestMessageOfEachNodeIsKept) {
  Messages messages;
  note(messages, node_at(1), "refused");
  note(messages, node_at(0), "timed out");
  note(messages, node_at(1), "");
  note(messages, node_at(1), "no route");
  EXPECT_EQ(messages, (Messages{{node_at(1), "no route"}, {node_at(0), "timed out"}}));
}

TEST_F(ClientWaitTest, ACancelledCallLeavesTheWaitQueueOfEveryNode) {  // L3
  Caller a(*nodes);
  wait(a);
  const auto entered = latest();
  nodes->client->cancel(a.call);
  nodes->finish_iteration();
  ASSERT_TRUE(a.error);
  EXPECT_EQ(a.error->code, ErrorCode::cancelled);
  EXPECT_EQ(removed(core::HandOver::ours), 3);
  hand_over(0, entered);
  hand_over(1, entered);
  EXPECT_FALSE(a.lease);
  for (int i = 0; i < 3; ++i)
    while (nodes->answer(node_at(i), {core::ReplyKind::missing})) nodes->finish_iteration();
  EXPECT_TRUE(nodes->client->quiet());
}

TEST_F(ClientWaitTest, TheDeadlineEndsTheWait) {  // L2
  Caller a(*nodes), b(*nodes);
  wait(a, {.wait = 3s});
  b.acquire("x", {.wait = 4s});
  nodes->finish_iteration();
  nodes->advance(5s);
  nodes->finish_iteration();
  ASSERT_TRUE(a.error);
  EXPECT_EQ(a.error->code, ErrorCode::contended);
  ASSERT_TRUE(b.error);
  EXPECT_EQ(a.answers + b.answers, 2);
}

TEST_F(ClientWaitTest, ALoneCallThatStartsAfterItsDeadlineReportsNoHolder) {  // L2
  Caller a(*nodes);
  a.acquire("x", {.wait = 1ms});
  nodes->stop(5ms, 5ms);
  nodes->finish_iteration();
  nodes->advance(1ms);
  ASSERT_TRUE(a.error);
  EXPECT_NE(a.error->code, ErrorCode::contended);
}

TEST_F(ClientWaitTest, AnOutageIsLoggedWhileCallsWaitOnTheNodes) {
  Caller a(*nodes), b(*nodes);
  wait(a);
  b.acquire("x");
  nodes->finish_iteration();
  nodes->break_connection(node_at(0));
  nodes->advance(10s);
  EXPECT_TRUE(nodes->errors.empty()) << "two of three nodes can still grant it";
  nodes->break_connection(node_at(1));
  nodes->advance(500ms);
  EXPECT_TRUE(nodes->errors.empty()) << "a restart takes no longer than that";
  nodes->advance(10s);
  ASSERT_EQ(nodes->errors.size(), 1U);
  EXPECT_TRUE(mentions(nodes->errors[0], {"calls", "waiting"}));
  for (int second = 0; second < 60; ++second) {
    while (nodes->answer(node_at(2), kHeld)) nodes->finish_iteration();
    for (const int down : {0, 1}) nodes->break_connection(node_at(down));
    nodes->advance(1s);
  }
  EXPECT_EQ(nodes->errors.size(), 2U) << "once a minute, however many wait";
}

TEST_F(ClientWaitTest, ANodeIsAskedAgainAfterANewSubscription) {
  Caller a(*nodes);
  wait(a);
  const auto before = nodes->sent.size();
  nodes->event([](Client& client) { client.on_subscribed(node_at(1), true); });
  ASSERT_EQ(nodes->sent.size(), before + 1);
  EXPECT_EQ(nodes->sent.back().node, node_at(1));
  EXPECT_TRUE(nodes->sent.back().is<core::EnterRequest>());
}

TEST_F(ClientWaitTest, AHandOverMessageCountsOnlyWithAGoodCheck) {  // S7
  make({true, {0, 30s, deployment}, 0ms});
  for (int i = 0; i < 3; ++i) {
    nodes->event([&](Client& client) { client.on_identified(node_at(i), reading(i).mark.server); });
    auto found = core::Verification{reading(i), reading(i).mark.server, false};
    found.reading.sent = nodes->time;
    nodes->event([&](Client& client) { client.on_verified(node_at(i), &found); });
    nodes->node_up(node_at(i));
  }
  Caller a(*nodes);
  a.acquire("x");
  nodes->finish_iteration();
  const auto answer_all = [&](const core::Reply& reply) {
    for (int i = 0; i < 3; ++i) {
      auto check = reading(i);
      check.sent = nodes->time;
      nodes->event([&](Client& client) { client.on_check(node_at(i), check); });
      nodes->answer(node_at(i), reply);
    }
    nodes->finish_iteration();
  };
  answer_all(kHeld);
  ASSERT_TRUE(nodes->sent.back().is<core::EnterRequest>());
  EXPECT_TRUE(nodes->sent.back().as<core::EnterRequest>().with_check);
  const auto entered = latest();
  answer_all(kHeld);

  const core::Reading good0 = reading(0);
  const core::Reading good1 = reading(1);
  core::Reading forgot = reading(1);
  forgot.mark_state = core::MarkState::missing;
  core::Reading replica = reading(2);
  replica.master = false;
  core::Reading settles = reading(2);
  settles.settling = true;
  hand_over(0, entered, "lock:x", &good0);
  hand_over(1, entered, "lock:x", nullptr);
  hand_over(1, entered, "lock:x", &forgot);
  hand_over(2, entered, "lock:x", &replica);
  hand_over(2, entered, "lock:x", &settles);
  EXPECT_FALSE(a.lease);
  hand_over(1, entered, "lock:x", &good1);
  EXPECT_TRUE(a.lease);
}

}  // namespace
}  // namespace redlock::client::test
