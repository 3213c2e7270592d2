// Tests that the agent does not refuse a free lock because its nearest nodes disagree (rule A2).
#include <gtest/gtest.h>

#include <optional>

#include "tests/agent/keeper/keeper_driver.h"

namespace redlock::keeper {
namespace {

using KeeperDistantNodes = KeeperDriver;

TEST_F(KeeperDistantNodes, ALeftoverKeyOnANearNodeDoesNotRefuseATake) {
  nodes.front().execute(now(), core::AcquireRequest{{9, 9}, 10s}, kKey);
  hung = NodeSet::of(core::node_at(2));
  std::optional<bool> is_taken;
  run(first, [&] {
    first.locks().make({Change::Kind::take, "n", "a", 10s},
                       [&](const auto& outcome) { is_taken = outcome.value().made; });
  });
  pass(200ms);
  hung = {};
  pass(1ms);
  EXPECT_EQ(is_taken, true);
}

TEST_F(KeeperDistantNodes, ATakeWaitsForNoNodeThatHasTimedOutUntilItRepliesAgain) {  // A4
  const Node slow = core::node_at(2);
  const auto time_to_refuse = [&] {
    const Micros began = now();
    EXPECT_FALSE(take(first, "a").made);
    return now() - began;
  };
  nodes.front().execute(now(), core::AcquireRequest{{9, 9}, 10s}, kKey);
  hung = NodeSet::of(slow);
  EXPECT_GE(time_to_refuse(), 1s);
  ASSERT_TRUE(first.host.answer(slow, {core::ReplyKind::unknown, Cause::timed_out}));
  EXPECT_LT(time_to_refuse(), 100ms);
  hung = {};
  pass(1ms);
  hung = NodeSet::of(slow);
  EXPECT_GE(time_to_refuse(), 1s);
}

TEST_F(KeeperDistantNodes, ATakeWaitsForTheLastNodeAsLongAsForTheMajority) {
  nodes.front().execute(now(), core::AcquireRequest{{9, 9}, 10s}, kKey);
  hung = NodeSet::first(kNodes);
  std::optional<bool> is_taken;
  run(first, [&] {
    first.locks().make({Change::Kind::take, "n", "a", 10s},
                       [&](const auto& outcome) { is_taken = outcome.value().made; });
  });
  pass(200ms);
  hung = NodeSet::of(core::node_at(2));
  pass(150ms);
  hung = {};
  pass(1ms);
  EXPECT_EQ(is_taken, true);
  EXPECT_EQ(requests_of(first), kNodes) << "others would be refused by keys that are then withdrawn";
}

TEST_F(KeeperDistantNodes, ARivalsTakeRepairsTheLockThatItsOwnAgentHasGranted) {
  first.unreachable = NodeSet::of(core::node_at(2));
  const Token token = take(first, "a").token;
  first.unreachable = NodeSet::of(core::node_at(0));
  EXPECT_FALSE(take(first, "b").made);
  EXPECT_EQ(keys_of(token), kNodes);
}

TEST_F(KeeperDistantNodes, ALockThatWasReleasedElsewhereIsNotRepaired) {
  const Token token = take(first, "a").token;
  second.unreachable = NodeSet::of(core::node_at(1));
  ASSERT_TRUE(release(second, token).made);
  first.unreachable = NodeSet::of(core::node_at(0));
  take(first, "b");
  EXPECT_LE(keys_of(token), 1);
  first.unreachable = {};
  EXPECT_TRUE(take(first, "b").made);
}

}  // namespace
}  // namespace redlock::keeper
