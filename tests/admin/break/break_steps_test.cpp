// When `break` frees a lock, and when it starts over. A wait lasts for a TTL, plus 1 % and 2 ms of drift.
#include <gtest/gtest.h>

#include <stop_token>
#include <string>
#include <vector>

#include "tests/admin/break/break_driver.h"
#include "tests/support/mentions.h"

namespace redlock::admin {
namespace {

class BreakSteps : public BreakDriver {
 protected:
  BreakSteps() { call.stop = stop.get_token(); }

  static std::string outcome(const expected<Break, Error>& result) {
    return std::string(result ? to_string(result->result) : to_string(result.error().code));
  }
  static void quarantine(std::size_t node) {
    nodes[node].state.reading.settling = true;
    nodes[node].state.reading.settling_left = 30s;
  }
  void hold_many(int count, Millis ttl) {
    for (int i = 0; i < count; ++i) hold(std::to_string(i), ttl);
  }

  std::stop_source stop;
};

TEST_F(BreakSteps, WaitsForTheLongestKeyFromTheLastReply) {
  hold("a", 1s);
  nodes[1].keys["a"].until = 2200ms;
  nodes[2].delay = 100ms;
  const Break broken = break_one().value();
  EXPECT_EQ(broken.result, BreakResult::broken);
  EXPECT_EQ(freed_at("a"), 300 + 2022 + 100) << "three rounds, the wait, and the check";
  EXPECT_EQ(broken.waited, 2122ms);
  EXPECT_EQ(broken.expires_in, 0ms);
  for (const NodeInMemory& node : nodes) EXPECT_TRUE(node.keys.empty());
  EXPECT_EQ(nodes[0].takeovers, 1);
}

TEST_F(BreakSteps, EachLockIsFreedWhenItsOwnLeaseHasEnded) {
  hold("long", 20s);
  hold("short", 2s);
  hold("middle", 3s);
  std::vector<Millis> left;
  call.progress = [&](Millis time) { left.push_back(time); };
  for (const auto& result : break_all()) EXPECT_EQ(outcome(result), "broken");
  EXPECT_EQ(freed_at("short"), 2022);
  EXPECT_EQ(freed_at("middle"), 3032);
  EXPECT_EQ(freed_at("long"), 20'202);
  EXPECT_EQ(left.at(0), 20'202ms);
  EXPECT_EQ(left.at(1), 20'102ms);
}

TEST_F(BreakSteps, TheNewKeysOutliveALeaseAboveMaxTtl) {
  hold("a", 40s);
  hold("b", 30s);
  at(1s, [] {
    EXPECT_EQ(nodes[0].keys["a"].until, 42'402ms);
    EXPECT_EQ(nodes[0].keys["b"].until, 32'302ms);
    EXPECT_NE(nodes[0].keys["a"].owner, nodes[0].keys["b"].owner);
  });
  break_all();
  EXPECT_EQ(freed_at("a"), 40'402);
  EXPECT_EQ(nodes[0].takeovers, 3);
}

TEST_F(BreakSteps, NowDoesNotWait) {
  hold("a", 40s);
  call.now = true;
  EXPECT_EQ(outcome(break_one()), "broken");
  EXPECT_EQ(freed_at("a"), 0);
  EXPECT_EQ(nodes[0].takeovers, 1);
}

TEST_F(BreakSteps, WaitsForMaxTtlIfAMajorityMayHaveLostKeys) {
  for (const bool is_guarded : {true, false}) {
    deploy(3);
    options.guard.enabled = is_guarded;
    hold("a", 1s);
    quarantine(0);
    quarantine(1);
    EXPECT_EQ(outcome(break_one()), "broken");
    EXPECT_EQ(freed_at("a"), is_guarded ? 30'302 : 1012);
  }
}

TEST_F(BreakSteps, UsesTheMedianMaxTtlOfTheMarks) {
  const auto ttl_with = [this](const std::vector<Millis>& marks) {
    deploy(3);
    for (std::size_t n = 0; n < 3; ++n) {
      nodes[n].state.reading.mark.settings.max_ttl = marks[n];
      if (marks[n] == 0s) nodes[n].state.reading.mark_state = core::MarkState::missing;
    }
    hold("a", 1s);
    call.stop = (stop = {}).get_token();
    call.progress = [this](Millis /*left*/) { stop.request_stop(); };
    EXPECT_EQ(outcome(break_one()), "interrupted");
    return nodes[0].keys["a"].until.count() - 2000;
  };
  EXPECT_EQ(ttl_with({10s, 90s, 5s}), 10'102);
  EXPECT_EQ(ttl_with({0s, 0s, 90s}), 90'902);
  EXPECT_EQ(ttl_with({0s, 0s, 0s}), 30'302);
  options.guard.enabled = false;
  EXPECT_EQ(ttl_with({5s, 5s, 5s}), 30'302);
}

TEST_F(BreakSteps, MissingKeysProveNothingWhileAMajoritySettles) {
  hold("a", 0s);
  quarantine(0);
  EXPECT_EQ(outcome(break_one()), "nothing");
  EXPECT_EQ(nodes[0].probes, 1);
  quarantine(1);
  EXPECT_EQ(outcome(break_one()), "settling");
  EXPECT_EQ(nodes[0].takeovers, 0);
}

TEST_F(BreakSteps, OneServerCountsOnce) {
  hold("a", 1s);
  nodes[1].state = nodes[0].state;
  nodes[2].refuses_takeovers = true;
  const auto result = break_one();
  ASSERT_EQ(outcome(result), "no_quorum");
  EXPECT_EQ(result.error().nodes.at(0).cause, Cause::none);
  EXPECT_EQ(result.error().nodes.at(1).cause, Cause::same_server);
}

TEST_F(BreakSteps, UnidentifiedServersAreNoAliases) {
  hold("a", 1s);
  for (NodeInMemory& node : nodes) node.refuses_probes = true;
  EXPECT_EQ(outcome(break_one()), "broken");
  EXPECT_EQ(freed_at("a"), 30'302);
}

TEST_F(BreakSteps, AFailedTakeoverDeletesOnlyKeysThatReplacedNothing) {
  deploy(5);
  hold("a", 1s);
  nodes[0].keys.clear();
  for (std::size_t n = 2; n < 5; ++n) nodes[n].refuses_takeovers = true;
  EXPECT_EQ(outcome(break_one()), "no_quorum");
  EXPECT_TRUE(nodes[0].keys.empty());
  EXPECT_TRUE(nodes[1].freed.empty());
}

TEST_F(BreakSteps, LeavesALockOfAnotherOwner) {
  hold("a", 1s);
  call.owners = std::vector<std::string>{"former"};
  EXPECT_EQ(outcome(break_one()), "contended");
  EXPECT_EQ(nodes[0].takeovers, 0);
}

TEST_F(BreakSteps, StartsOverIfTheHolderHasRestoredAMajority) {
  hold("a", 1s);
  at(500ms, [] { nodes[0].keys["a"] = nodes[1].keys["a"] = {"holder", 3012ms}; });
  at(500ms, [] { nodes[2].refuses_takeovers = true; });
  const Break broken = break_one().value();
  EXPECT_EQ(freed_at("a"), 1012 + 2022);
  EXPECT_FALSE(broken.nodes[2].broken);
}

TEST_F(BreakSteps, GivesUpAfterThreeTakeovers) {
  hold("a", 1s);
  call.progress = [](Millis /*left*/) {
    for (NodeInMemory& node : nodes) node.keys["a"] = {"holder", now() + 1s};
  };
  EXPECT_EQ(outcome(break_one()), "no_quorum");
  EXPECT_EQ(nodes[0].takeovers, 3);
}

// An aborted migration changes only `lost`. The holder may have renewed its vote without a key (rule C8).
TEST_F(BreakSteps, StartsOverIfTheOnlySlotHasMigratedKeys) {
  const auto takeovers = [this](std::size_t count, const std::string& scheme, void (*change)()) {
    deploy(count, scheme);
    hold("a", 1s);
    at(500ms, change);
    EXPECT_EQ(outcome(break_one()), "broken");
    EXPECT_EQ(freed_at("a") > 31'000, nodes[0].takeovers > 1);
    return nodes[0].takeovers;
  };
  const auto migrate = [] { ++nodes[0].state.reading.lost; };
  EXPECT_GT(takeovers(1, "redis+cluster", migrate), 1);
  EXPECT_GT(takeovers(1, "redis+cluster", [] { ++nodes[0].state.server.low; }), 1);
  EXPECT_GT(takeovers(1, "redis+cluster", [] { ++nodes[0].state.reading.history.low; }), 1);
  EXPECT_EQ(takeovers(1, "redis+cluster", [] {}), 1);
  EXPECT_EQ(takeovers(3, "redis+cluster", migrate), 1);
  EXPECT_EQ(takeovers(1, "redis", migrate), 1);
}

TEST_F(BreakSteps, ASlotThatCannotBeReadMayHaveMigrated) {
  deploy(1, "redis+cluster");
  hold("a", 1s);
  nodes[0].refuses_probes = true;
  EXPECT_EQ(outcome(break_one()), "no_quorum");
  EXPECT_EQ(freed_at("a"), -1);
}

TEST_F(BreakSteps, AStopBeforeTheTakeoverChangesNothing) {
  hold("a", 1s);
  stop.request_stop();
  EXPECT_EQ(outcome(break_one()), "cancelled");
  EXPECT_EQ(nodes[0].takeovers, 0);
}

TEST_F(BreakSteps, AStopDuringTheWaitLeavesTheKeysToExpire) {
  hold("a", 1s);
  at(250ms, [this] { stop.request_stop(); });
  const Break stopped = break_one().value();
  EXPECT_EQ(stopped.result, BreakResult::interrupted);
  EXPECT_EQ(stopped.waited, 300ms);
  EXPECT_EQ(stopped.expires_in, 32'002ms);
  EXPECT_EQ(freed_at("a"), -1);
}

TEST_F(BreakSteps, AStopCancelsTheLaterBatches) {
  hold_many(51, 1s);
  std::vector<std::size_t> started;
  const auto results = break_all([&](std::size_t count) {
    started.push_back(count);
    stop.request_stop();
  });
  EXPECT_EQ(started, std::vector<std::size_t>{50});
  EXPECT_EQ(outcome(results.at(49)), "interrupted");
  EXPECT_EQ(outcome(results.at(50)), "cancelled");
}

TEST_F(BreakSteps, BatchesShareTheirProbesButNotTheirChecks) {
  hold_many(51, 1s);
  at(500ms, [] { nodes[2].delay = 10ms; });
  break_all();
  EXPECT_EQ(nodes[0].probes, 2);
  EXPECT_EQ(freed_at("49"), 1012 + 20);
  EXPECT_EQ(freed_at("50"), 1012 + 30);
}

TEST_F(BreakSteps, SlowBatchesDoNotDelayTheCheckOfAnEarlierOne) {
  hold("a", 1s);
  hold_many(200, 0s);
  const auto results = break_all([](std::size_t count) { nodes[2].delay = count < 200 ? 6s : 0s; });
  EXPECT_EQ(outcome(results.at(0)), "broken");
  EXPECT_EQ(nodes[0].takeovers, 1);
}

TEST_F(BreakSteps, ANodeThatHangsDelaysOnlyOneBatch) {
  // It hangs from the first read, takeover or deletion on. The other nodes take 10 ms for each round.
  for (const Millis from : {0ms, 15ms, 45ms}) {
    deploy(3);
    hold_many(51, 10s);
    call.now = true;
    nodes[0].delay = 10ms;
    nodes[2].hangs = from == 0ms;
    at(from, [] { nodes[2].hangs = true; });
    const Break last = break_all().back().value();
    EXPECT_LT(now(), from == 0ms ? 1100ms : 600ms) << "the marks are read on all nodes";
    EXPECT_EQ(last.nodes[2].found.cause, from == 45ms ? Cause::none : Cause::timed_out);
    EXPECT_EQ(last.expires_in > 0ms, from == 45ms);
    EXPECT_TRUE(nodes[0].keys.empty());
  }
}

TEST_F(BreakSteps, ALockIsBrokenOnlyIfAQuorumConfirmsTheDeletion) {
  for (const bool majority_hangs : {false, true}) {
    deploy(3);
    hold("a", 10s);
    call.now = true;
    nodes[0].delay = 10ms;
    at(25ms, [majority_hangs] {
      nodes[1].hangs = majority_hangs;
      nodes[2].hangs = true;
    });
    const auto result = break_one();
    EXPECT_EQ(nodes[1].keys.empty(), !majority_hangs);
    ASSERT_EQ(result.has_value(), !majority_hangs);
    if (result) continue;
    EXPECT_EQ(result.error().code, ErrorCode::no_quorum);
    EXPECT_TRUE(test::mentions(result.error().detail, {"1 of 3", "deletion", "33 s"}));
  }
}

TEST_F(BreakSteps, ANodeThatAnswersAgainIsIncludedAgain) {
  hold_many(51, 10s);
  call.now = true;
  nodes[2].hangs = true;
  nodes[0].delay = 500ms;
  const auto results = break_all([](std::size_t /*count*/) { nodes[2].hangs = false; });
  EXPECT_FALSE(results.front().value().nodes[2].broken);
  EXPECT_TRUE(results.back().value().nodes[2].broken);
}

TEST_F(BreakSteps, ASingleLockAsksEveryNodeInEveryStep) {
  hold("a", 1s);
  nodes[2].hangs = true;
  at(600ms, [] { nodes[2].hangs = false; });
  EXPECT_TRUE(break_one().value().nodes[2].broken);
}

TEST_F(BreakSteps, RejectsInvalidOptions) {
  hold("a", 1s);
  options.nodes = {"postgresql://user@127.0.0.1:1/1"};
  options.max_ttl = -1s;
  EXPECT_EQ(outcome(break_one()), "invalid");
  options.nodes = {"nothing://"};
  EXPECT_EQ(outcome(break_one()), "invalid");
}

TEST_F(BreakSteps, RefusesASingleDatabaseWithoutTables) {
  const auto without_tables = [this](std::size_t count, const std::string& scheme) {
    deploy(count, scheme);
    hold("a", 0s);
    nodes[0].lacks_tables = true;
    return outcome(break_one());
  };
  EXPECT_EQ(without_tables(1, "postgresql"), "no_quorum");
  EXPECT_EQ(without_tables(3, "postgresql"), "nothing");
  EXPECT_EQ(without_tables(1, "redis"), "nothing");
}

TEST_F(BreakSteps, AwaitsUnansweredRequestsOnlyAfterATakeover) {
  call.now = true;
  for (const Millis ttl : {0s, 1s}) {
    deploy(1, "postgresql");
    hold("a", ttl);
    EXPECT_TRUE(break_one());
    EXPECT_EQ(now() >= 200ms, ttl > 0s);
  }
}

TEST_F(BreakSteps, ADevelopmentClientBreaksLocksOnlyOnUnmarkedNodes) {  // I6
  for (std::string& url : options.nodes) url += "?dev=true";
  hold("a", 1s);
  EXPECT_EQ(outcome(break_one()), "invalid");
  EXPECT_EQ(nodes[0].takeovers, 0);
  for (NodeInMemory& node : nodes) node.state.reading.mark_state = core::MarkState::missing;
  EXPECT_EQ(outcome(break_one()), "broken");
}

}  // namespace
}  // namespace redlock::admin
