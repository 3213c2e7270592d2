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

}  // namespace
}  // namespace redlock::keeper
