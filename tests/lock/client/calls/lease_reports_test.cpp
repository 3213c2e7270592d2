// What the holder of one lock and its observer are told, and which holder notes the nodes get.
#include <gtest/gtest.h>

#include "tests/lock/client/calls/answering_nodes.h"

namespace redlock::client::test {
namespace {

using core::ExtendRequest;

class LeaseReports : public AnsweringNodes {
 protected:
  LeaseReports() {
    make([](ClientConfig& config) {
      config.holder = "me";
      config.log = nullptr;
    });
  }
  // What the first node was told about holder notes since the last call: + stores one, and - deletes it.
  std::string notes() {
    std::string all;
    for (const Note& note : std::exchange(nodes->notes, {}))
      if (note.node == core::node_at(0)) all += note.ttl > 0ms ? '+' : '-';
    return all;
  }
  CallId get_observed() {
    CallId lease;
    const LeaseEvents events{nullptr, [this](const Error& why) { loss = why; },
                             [this](const WatchdogExtension& one) { extensions += one.failure ? '-' : '+'; }};
    EXPECT_TRUE(nodes->client->acquire(
        request_for("a"), [&](const auto& granted) { lease = granted.value().call; }, events));
    serve();
    return lease;
  }

  std::string extensions;
  std::optional<Error> loss;
};

TEST_F(LeaseReports, ANoteIsStoredWithAnExtensionAndEndsWithTheKeys) {
  Caller& holder = get("a");
  holder.extend();
  serve();
  holder.release();
  serve();
  EXPECT_EQ(notes(), "+-");
  Caller& kept = get("a", {.min_hold = 5s});
  pass(4s);
  kept.release();
  serve();
  EXPECT_EQ(nodes->notes.at(3).ttl, 1s);
  EXPECT_EQ(notes(), "++");
}

TEST_F(LeaseReports, TheNotesOfSeveralLocksGetTheCommonFencingToken) {
  const Granted both = get("ab", {.fencing = true, .value = "v"}).lease.value();
  for (const Token& token : both.all) {
    std::string latest;
    for (const Note& note : nodes->notes)
      if (note.token == token) latest = note.text;
    EXPECT_EQ(latest.substr(latest.rfind('\n') + 1), std::to_string(both.fencing));
  }
}

TEST_F(LeaseReports, AValueIsStoredAndDeletedWithEachAttempt) {
  taken = {'a'};
  get("a", {.wait = 0s, .value = "v"});
  EXPECT_EQ(notes(), "+-");
  Caller& holder = get("a", {.value = "v"});
  EXPECT_EQ(notes(), "+-");
  set_free('a');
  EXPECT_EQ(notes(), "+");
  nodes->client->detach(holder.call);
  nodes->client->detach(get("b").call);
  serve();
  EXPECT_EQ(notes(), "+") << "only for the lease without a value";
}

TEST_F(LeaseReports, TheObserverHearsOfEachExtensionByTheWatchdogOnce) {
  const CallId lease = get_observed();
  pass(4s);
  ASSERT_TRUE(nodes->client->extend(lease, std::nullopt, [](const auto& end) { EXPECT_FALSE(end); }));
  nodes->finish_iteration();
  each(kTimedOut);
  each(kNotConnected);
  EXPECT_EQ(extensions, "+");
  while (nodes->outstanding(core::node_at(0)) == 0) nodes->advance(10ms);
  each(kNotConnected);
  EXPECT_EQ(extensions, "+-");
}

TEST_F(LeaseReports, ANodeEndsOnlyTheLeaseThatItNames) {
  get_observed();
  const Token token = latest<core::AcquireRequest>('a').token;
  const auto report = [this](const std::string& key, Token of) {
    nodes->event([&](Client& client) { client.on_lost(core::node_at(0), key, of, "gone"); });
  };
  pass(4s);
  taken = {'b'};
  get("b");
  report("lock:b", latest<core::EnterRequest>('b').token);
  report("lock:b", token);
  report("lock:a", {9, 9});
  EXPECT_EQ(nodes->outstanding(core::node_at(0)), 0U);
  report("lock:a", token);
  EXPECT_EQ(loss.value().nodes.at(0).text, "gone");
}

TEST_F(LeaseReports, AnErrorHasTheMessagesOfItsOwnRound) {
  Caller& holder = get("a");
  refuse<ExtendRequest>('a', kNotConnected);
  for (const char* message : {"down", ""}) {
    text = message;
    holder.extend();
    serve();
    EXPECT_EQ(holder.error.value().nodes.at(0).text, message);
  }
  text = "down";
  int answers = 0;
  const auto check = [&](const auto& /*result*/, const std::vector<NodeReport>& reports) {
    answers += reports.at(0).text == text ? 1 : 0;
  };
  refuse<core::RemoveRequest>('a', kNotConnected);
  nodes->client->extend_by_token(*LockName::make("a"), {9, 9}, 1s, check);
  nodes->client->release_by_token(*LockName::make("a"), {9, 9}, check);
  serve();
  EXPECT_EQ(answers, 2);
}

TEST_F(LeaseReports, OnlyAnExecutedRemovalIsConfirmed) {
  get("a").release();
  nodes->finish_iteration();
  nodes->answer(core::node_at(0), kGranted);
  nodes->answer(core::node_at(1), kNotConnected);
  nodes->answer(core::node_at(2), {core::ReplyKind::failed, Cause::other});
  EXPECT_EQ(nodes->client->confirmed_removals(), 1U);
}

TEST_F(LeaseReports, AnotherHolderIsNamedOnlyWhileItsLeaseLasts) {
  for (const std::string names : {"a", "bc"}) {
    Caller& holder = get(names, {.value = "v"});
    const CallId lease = holder.lease.value().call;
    notes();
    nodes->client->name_holder(lease, "");
    EXPECT_EQ(notes(), "");
    nodes->client->name_holder(lease, "guest");
    EXPECT_TRUE(nodes->notes.at(0).text.find("guest") != std::string::npos);
    EXPECT_EQ(notes(), std::string(names.size(), '+'));
    holder.release();
    serve();
    notes();
    nodes->client->name_holder(lease, "guest");
    EXPECT_EQ(notes(), "");
    get(names, {.value = "v"});
    EXPECT_TRUE(nodes->notes.at(0).text.find("guest") == std::string::npos);
  }
}

}  // namespace
}  // namespace redlock::client::test
