// Tests how long a stopping agent waits, and that it starts no further change.
#include <gtest/gtest.h>

#include <memory>

#include "tests/agent/keeper/keeper_driver.h"

namespace redlock::keeper {
namespace {

class Stopping : public KeeperDriver {
 protected:
  static constexpr Node kThird = core::node_at(2);

  void begin_to_stop() {
    run(first, [this] { first.locks().stop([this] { has_stopped_ = true; }); });
  }
  Millis time_to_stop() {
    begin_to_stop();
    return time_until_stopped();
  }
  Millis time_until_stopped() {
    Millis waited{0};
    for (; !has_stopped_ && waited < 10s; waited += 1ms) pass(1ms);
    return waited;
  }
  void occupy_third_node() { nodes[2].execute(now(), core::AcquireRequest{{7, 7}, 20s}, kKey); }

 private:
  bool has_stopped_ = false;
};

TEST_F(Stopping, ALockOnAllNodesCausesNoDelay) {
  const Token token = take(first, "a", 30s).token;
  EXPECT_EQ(time_to_stop(), 0ms);
  EXPECT_EQ(keys_of(token), 3);
}

TEST_F(Stopping, ANodeThatIsDownCausesNoDelay) {
  first.unreachable = NodeSet::of(kThird);
  take(first, "a");
  EXPECT_EQ(time_to_stop(), 0ms);
}

TEST_F(Stopping, ALockNeedsNoFurtherCopy) {
  occupy_third_node();
  take(first, "a", 30s);
  EXPECT_EQ(time_to_stop(), 0ms);
}

TEST_F(Stopping, ANodeThatStaysSilentDelaysTheStopUntilItsLimit) {
  hung = NodeSet::of(kThird);
  take(first, "a");
  EXPECT_EQ(time_to_stop(), Locks::kMaxStopTime);
}

TEST_F(Stopping, ATakeThatIsUnderWayIsWithdrawn) {
  hung = NodeSet::first(kNodes);
  run(first, [&] {
    first.locks().make({Change::Kind::take, "n", "a", 30s}, [](const auto& got) { EXPECT_FALSE(got); });
  });
  begin_to_stop();
  hung = {};
  EXPECT_LT(time_until_stopped(), 10ms);
  for (auto& node : nodes) EXPECT_FALSE(node.keys(now()).contains(kKey));
}

TEST_F(Stopping, AWriteIsAwaitedOnlyUntilItTimesOut) {
  pass(100ms);
  hung = NodeSet::of(kThird);
  take(first, "a", 10s);
  begin_to_stop();
  pass(10ms);
  first.host.answer(kThird, {core::ReplyKind::unknown, Cause::timed_out});
  const Millis waited = time_until_stopped();
  EXPECT_TRUE(waited > 0ms && waited < 10ms) << waited.count();
}

TEST_F(Stopping, AHungNodeIsNotAwaitedForALockThatWasReleased) {
  pass(100ms);
  hung = NodeSet::of(kThird);
  ASSERT_TRUE(release(first, take(first, "a", 30s).token).made);
  for (int left = 10; left > 0; --left)
    first.host.answer(kThird, {core::ReplyKind::unknown, Cause::timed_out});
  EXPECT_EQ(time_to_stop(), 0ms);
}

TEST_F(Stopping, NoFurtherChangeIsSent) {
  const Token token = take(first, "a", 30s).token;
  begin_to_stop();
  requests_of(first);
  for (const bool is_tentative : {false, true}) {
    Change release{.kind = Change::Kind::release, .name = "n", .token = token};
    release.is_tentative = is_tentative;
    run(first, [&] { first.locks().make(release, [](const auto&) { ADD_FAILURE() << "answered"; }); });
    EXPECT_EQ(requests_of(first), 0) << is_tentative;
  }
}

TEST_F(Stopping, ATakeThatHasFailedIsNotTriedAgain) {
  first.host.jitter = 999;  // so that there is a pause before the next try
  nodes[1].execute(now(), core::AcquireRequest{{8, 8}, 20s}, kKey);
  occupy_third_node();
  run(first, [&] { first.locks().make({Change::Kind::take, "n", "a", 30s}, [](const auto&) {}); });
  ASSERT_GE(requests_of(first), kNodes);
  EXPECT_GT(time_to_stop(), 0ms);
  EXPECT_EQ(requests_of(first), 0);
}

TEST_F(Stopping, AnIncrementGivesItsLeaseBack) {
  bool has_counted = false;
  hung = NodeSet::first(kNodes);
  run(first, [&] {
    first.keeper->leases.count(*LockName::make("n"), [&](const auto& got) { has_counted = got.has_value(); });
  });
  begin_to_stop();
  hung = {};
  pass(100ms);
  EXPECT_TRUE(has_counted);
  EXPECT_FALSE(nodes[0].keys(now()).contains(kKey));
}

TEST_F(Stopping, ALeaseThatWasCancelledIsNotKept) {
  Leases& leases = first.keeper->leases;
  hung = NodeSet::first(kNodes);
  run(first, [&] {
    leases.acquire(1, {{*LockName::make("n")}, {.ttl = 20s}},
                   [](const auto&) { ADD_FAILURE() << "answered"; });
  });
  leases.cancel_all();
  hung = {};
  pass(10ms);
  EXPECT_FALSE(nodes[0].keys(now()).contains(kKey));
}

TEST_F(Stopping, TheAgentLeavesTheQueueOfAClientThatPolled) {
  on_all_nodes(core::AcquireRequest{{9, 9}, 20s});
  for (int tries = 0; tries < 2; ++tries) {
    ASSERT_FALSE(take(first, "a").made);
    pass(200ms);
  }
  ASSERT_EQ(nodes[0].live_entries(now()).size(), 1U);
  begin_to_stop();
  pass(1ms);
  EXPECT_EQ(nodes[0].live_entries(now()).size(), 0U);
}

TEST_F(Stopping, OnlyTheJobThatRunsIsFinished) {
  const Token token = take(first, "a", 30s).token;
  const auto answers = std::make_shared<int>(0);
  const auto look = [&] {
    run(first, [&] { first.locks().look("n", [answers](const auto&) { ++*answers; }); });
  };
  hung = NodeSet::first(kNodes);
  look();
  look();
  begin_to_stop();
  hung = {};
  look();
  EXPECT_LT(time_until_stopped(), 10ms);
  pass(10ms);
  EXPECT_EQ(*answers, 1);
  EXPECT_EQ(keys_of(token), 3);
}

}  // namespace
}  // namespace redlock::keeper
