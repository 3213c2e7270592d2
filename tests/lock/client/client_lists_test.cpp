// Which votes a client counts while it learns which nodes vote. See tests/lock/core/guard/voters_test.cpp for
// the lists themselves.
//
// Comments such as S11 after a test name the rule of docs/internals/protocol.md that it checks.
#include <array>

#include "tests/lock/client/guarded_client.h"
#include "tests/support/mentions.h"

namespace redlock::client::test {
namespace {

using core::node_at;
using redlock::test::mentions;

// Three nodes, of which the third is not on the list of the first two.
class ClientListsTest : public ClientGuardTest {
 protected:
  void SetUp() override {}
  void connect_with_list(int node) {
    core::VoterRecord record{run_id(node), static_cast<std::size_t>(node), deployment, {}};
    record.list = {1, 0, 0, {{{"node 1"}, false}, {{"node 2"}, false}, {{"another"}, false}}};
    host.event([&](Client& client) { client.on_identified(node_at(node), run_id(node)); });
    auto found = verification(node);
    found.voters = node == 2 ? "" : core::format_voters(record);
    host.event([&](Client& client) { client.on_verified(node_at(node), &found); });
    host.node_up(node_at(node));
  }
};

TEST_F(ClientListsTest, AnEarlyVoteWaitsUntilItIsKnownWhoVotes) {  // S11
  Caller a(host);
  connect_with_list(2);
  a.acquire("x");
  host.finish_iteration();
  answer(2, kGranted, reading(2));
  connect_with_list(0);
  answer(0, kGranted, reading(0));
  EXPECT_FALSE(a.lease) << "the others do not list the third server";
  connect_with_list(1);
  answer(1, kGranted, reading(1));
  EXPECT_TRUE(a.lease);
}

// The node settled when it voted, and a later check finds it well. The vote does not count all the same.
TEST_F(ClientListsTest, AnEarlyVoteIsJudgedByItsOwnCheck) {  // S7
  Caller a(host);
  connect_with_list(0);
  a.acquire("x");
  host.finish_iteration();
  auto settling = reading(0);
  settling.settling = true;
  settling.settling_left = 1ms;
  answer(0, kGranted, settling);
  host.event([&](Client& client) { client.on_check(node_at(0), reading(0)); });
  connect_with_list(1);
  answer(1, kGranted, reading(1));
  EXPECT_FALSE(a.lease);
}

// Another client may restore the list of an emptied node while that settles.
TEST_F(ClientListsTest, TheListOfAnEmptiedNodeIsReadAgainAfterItHasSettled) {  // S11
  for (const int node : {0, 2}) {
    connect(node);
    auto found = verification(node);
    found.voters = "";
    found.reading.settling = true;
    host.event([&](Client& client) { client.on_verified(node_at(node), &found); });
  }
  Caller a(host);
  a.acquire("x");
  host.finish_iteration();
  host.verifications.clear();
  answer(0, kGranted, reading(0));
  answer(2, kGranted, reading(2));
  EXPECT_FALSE(a.lease);
  EXPECT_EQ(host.verifications.size(), 2U) << "the call waits for no more than that";
  connect_with_list(0);
  connect_with_list(2);
  EXPECT_FALSE(a.lease) << "the third server is not listed";
}

// The process was stopped while a node was replaced. The old node may have been emptied, and votes again.
TEST_F(ClientListsTest, APausedClientReadsTheListAgainBeforeItCounts) {  // S11
  const auto verify = [&](int node, const core::VoterList& list) {
    core::VoterRecord record{run_id(node), static_cast<std::size_t>(node), deployment, list};
    auto found = verification(node);
    found.voters = core::format_voters(record);
    host.event([&](Client& client) { client.on_verified(node_at(node), &found); });
  };
  const core::VoterList before{1, 0, 0, {{{"node 1"}, false}, {{"node 2"}, false}, {{"node 3"}, false}}};
  const core::VoterList after{1, 2, 0, {{{"node 1"}, false}, {{"node 2"}, false}, {{"another"}, false}}};
  for (int i = 0; i < 3; ++i) {
    connect(i);
    verify(i, before);
  }
  host.time = host.time + 60s;
  Caller a(host);
  a.acquire("x");
  host.finish_iteration();
  verify(2, before);
  answer(2, kGranted, reading(2));
  verify(0, after);
  answer(0, kGranted, reading(0));
  EXPECT_FALSE(a.lease);
  verify(1, after);
  answer(1, kGranted, reading(1));
  EXPECT_TRUE(a.lease);
}

TEST_F(ClientListsTest, ListsMayGetOldWhileTheRepliesAreOnTheirWay) {  // L9, L10
  for (int i = 0; i < 3; ++i) connect_with_list(i);
  host.time = host.time + 2s;
  Caller a(host);
  a.acquire("x", {.wait = 0ms});
  host.finish_iteration();
  const core::Instant t0 = host.time;
  std::array<core::Reading, 2> checks{reading(0), reading(1)};
  host.time = host.time + 3s;
  for (int i = 0; i < 2; ++i) {
    checks[i].received = host.time;
    answer(i, kGranted, checks[i]);
  }
  ASSERT_TRUE(a.lease);
  EXPECT_EQ(a.lease->valid_until, t0 + 9898ms);
}

TEST_F(ClientListsTest, AVoteWaitsForSlowLists) {  // L10
  connect_with_list(0);
  Caller a(host);
  a.acquire("x", {.wait = 0ms});
  host.finish_iteration();
  answer(0, kGranted, reading(0));
  host.event([](Client& client) { client.on_verified(node_at(0), nullptr); });
  host.advance(1500ms);
  connect_with_list(1);
  answer(1, kGranted, reading(1));
  EXPECT_TRUE(a.lease);
  EXPECT_EQ(host.tokens, 1U);
}

TEST_F(ClientListsTest, AVoteWaitsNoLongerThanItsRound) {  // L2
  connect_with_list(0);
  Caller a(host);
  a.acquire("x", {.wait = 0ms});
  host.finish_iteration();
  answer(0, kGranted, reading(0));
  host.advance(9898ms);
  ASSERT_TRUE(a.error);
  EXPECT_EQ(a.error->code, ErrorCode::too_slow);
}

TEST_F(ClientListsTest, AClosedClientEndsAlthoughVotesWaited) {
  connect_with_list(2);
  host.client->extend_by_token(*LockName::make("x"), Token{1, 2}, 10s, nullptr);
  host.finish_iteration();
  answer(2, kGranted, reading(2));
  host.event([](Client& client) { client.close(); });
  host.finish_iteration();
  host.answer(node_at(0), {core::ReplyKind::unknown, Cause::not_connected});  // the last node hangs
  host.finish_iteration();
  EXPECT_TRUE(host.client->quiet());
}

TEST_F(ClientListsTest, TooFewListedNodesAreAnErrorThatNamesBothLists) {  // S11
  FakeHost other(3, 10000, {true, {0, 30s, core::Deployment("default")}, 0ms}, core::kNobody,
                 [](ClientConfig& config) {
                   config.node_labels = {"node 1", "x", "y"};
                 });
  for (int node = 0; node < 3; ++node) {
    core::VoterRecord record{run_id(0), 0, deployment, {}};
    record.list = {1, 0, 0, {{{"node 1"}, false}, {{"node 2"}, false}, {{"another"}, false}}};
    other.event([&](Client& client) { client.on_identified(node_at(node), run_id(node)); });
    auto found = verification(node);
    found.voters = node == 0 ? core::format_voters(record) : "";
    other.event([&](Client& client) { client.on_verified(node_at(node), &found); });
    other.node_up(node_at(node));
  }
  Caller a(other);
  a.acquire("x");
  other.finish_iteration();
  for (int i = 0; i < 3; ++i) {
    other.event([&](Client& client) { client.on_check(node_at(i), reading(i)); });
    other.answer(node_at(i), kGranted);
    other.finish_iteration();
  }
  ASSERT_TRUE(a.error);
  EXPECT_EQ(a.error->code, ErrorCode::invalid);
  EXPECT_TRUE(mentions(a.error->message(), {"node 1, node 2, another", "node 1, x, y"}));
}

// ---- hand-over messages

// A call waits in the queues of three nodes.
class HandOverListsTest : public ClientListsTest {
 protected:
  using Place = std::optional<std::size_t>;
  void verify(int node, Place place, const core::VoterList& list) {
    auto found = verification(node);
    found.voters = core::format_voters({run_id(node), place, deployment, list});
    waits.event([&](Client& client) { client.on_verified(node_at(node), &found); });
  }
  void reply(int node, const core::Reply& vote) {
    waits.event([&](Client& client) { client.on_check(node_at(node), reading(node)); });
    waits.answer(node_at(node), vote);
    waits.finish_iteration();
  }
  void wait_in_queue(const core::VoterList& list) {
    for (int i = 0; i < 3; ++i) {
      waits.event([&](Client& client) { client.on_identified(node_at(i), run_id(i)); });
      verify(i, list.find("node " + std::to_string(i + 1)), list);
      waits.node_up(node_at(i));
    }
    call.acquire("x");
    waits.finish_iteration();
    for (int round = 0; round < 2; ++round)  // refused, and then entered into the queues
      for (int i = 0; i < 3; ++i) reply(i, kHeld);
    entered = waits.sent.back().as<core::EnterRequest>();
    // The process is stopped, and a node may be replaced meanwhile.
    waits.stop(2500ms, 2500ms);
    host.time = waits.time;  // reading() uses the fixture's clock
  }
  void hand_over(int node) {
    const auto good = reading(node);
    waits.event([&](Client& client) {
      client.on_hand_over(node_at(node), "lock:x", {entered.token, entered.heartbeat, core::kNoFencing},
                          &good);
    });
    waits.finish_iteration();
  }

  FakeHost waits{3, 10000, {true, {0, 30s, deployment}, 0ms}, core::Waiter{77}};
  Caller call{waits};
  core::EnterRequest entered;
};

TEST_F(HandOverListsTest, DoNotCountBeforeItIsKnownWhoVotes) {  // S11
  const core::VoterList list{1, 0, 0, {{{"node 1"}, false}, {{"node 2"}, false}, {{"node 3"}, false}}};
  wait_in_queue(list);
  hand_over(0);
  hand_over(1);
  EXPECT_FALSE(call.lease);
  waits.wake();
  ASSERT_TRUE(waits.sent.back().is<core::EnterRequest>()) << "it asks again at once";
  verify(0, 0, list);
  reply(0, kGranted);
  EXPECT_FALSE(call.lease);
  verify(1, 1, list);
  reply(1, kGranted);
  EXPECT_TRUE(call.lease);
}

// The third node takes the place of the second one, under a name that this client does not know.
TEST_F(HandOverListsTest, AnOldListIsNoReasonToFail) {
  wait_in_queue({1, 0, 0, {{{"node 1"}, false}, {{"node 2"}, false}, {{"another"}, false}}});
  const core::VoterList now{1, 2, 0, {{{"node 1"}, false}, {{"third"}, false}, {{"another"}, false}}};
  verify(0, 0, now);
  verify(1, std::nullopt, now);
  hand_over(1);
  hand_over(2);
  EXPECT_FALSE(call.error);
  waits.wake();
  verify(2, 1, now);
  reply(2, kGranted);
  reply(0, kGranted);
  EXPECT_TRUE(call.lease);
}

}  // namespace
}  // namespace redlock::client::test
