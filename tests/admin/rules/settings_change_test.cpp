// What `init --heal` and `init --reconfigure` wait for or refuse (rule I5 in docs/internals/protocol.md).
#include "admin/rules/settings_change.h"

#include <gtest/gtest.h>

#include "lock/core/guard/marks.h"

namespace redlock::core {
namespace {

using namespace std::chrono_literals;

class SettingsChange : public testing::Test {
 protected:
  using Names = std::vector<std::string>;

  // A marked server whose copy of the list says that it is the node at `place`.
  [[nodiscard]] Verification node(std::optional<std::size_t> place, Millis max_ttl = 10s) const {
    Verification found;
    found.server = {1, 1};
    found.reading.mark_state = MarkState::present;
    found.reading.mark.settings = {3, max_ttl, ours.deployment};
    found.voters = format_voters({found.server, place, ours.deployment, list});
    return found;
  }
  static Verification unmarked(Verification found) {
    found.reading.mark_state = MarkState::garbled;
    return found;
  }
  [[nodiscard]] Verification without_list(std::uint8_t nodes) const {
    Verification found = node(0);
    found.reading.mark.settings.nodes = nodes;
    found.voters = "";
    return found;
  }
  static std::pair<int, bool> dropped(const std::vector<Verification>& nodes, const Names& names = {}) {
    const DroppedNodes result = dropped_nodes(nodes, names);
    return {result.count, result.are_majority};
  }

  const DeploymentSettings ours{3, 10s, Deployment("shop")};
  VoterList list{7, 0, 0, {{{"a"}}, {{"b", "b2"}}, {{"c"}}}};
};

TEST_F(SettingsChange, AClosedMarkFitsNoClientAndKeepsTheLongestMaxTtl) {
  const Deployment closed(kBeingReconfigured);
  EXPECT_EQ(closed_settings(ours, std::vector{node(0, 1s)}), (DeploymentSettings{3, 10s, closed}));
  EXPECT_EQ(closed_settings({5, 10s, ours.deployment},
                            std::vector{node(0, 40s), node(1, 20s), unmarked(node(2, 1h))}),
            (DeploymentSettings{5, 40s, closed}));
}

TEST_F(SettingsChange, HealingWaitsUnlessTheOldLeasesCannotOverlapOurs) {
  EXPECT_EQ(wait_before_healing(node(0, 10s), ours, &list), 0ms);
  EXPECT_EQ(wait_before_healing(node(0, 10001ms), ours, &list), 10104ms);
  EXPECT_EQ(wait_before_healing(node(0, 1s), ours, nullptr), 1012ms);
  EXPECT_EQ(wait_before_healing(unmarked(node(0, 1h)), ours, &list), 0ms);
  Verification interrupted = node(0, 1s);
  interrupted.reading.mark.settings.deployment = Deployment(kBeingReconfigured);
  EXPECT_EQ(wait_before_healing(interrupted, ours, &list), 1012ms);
}

TEST_F(SettingsChange, ANodeIsKeptIfItHasOneOfTheNamesOrItsOwnCopySaysSo) {
  const auto left_out = [&](const Verification& second, const Names& names = {}) {
    return dropped_nodes(std::vector{node(0), second}, names).names;
  };
  EXPECT_EQ(left_out({}, {"x", "b2"}), Names{"c"});
  EXPECT_EQ(left_out(node(1)), Names{"c"});
  EXPECT_EQ(left_out(node(std::nullopt)), (Names{"b", "c"}));
  Verification restarted = node(1);
  restarted.server = {2, 2};
  EXPECT_EQ(left_out(restarted), (Names{"b", "c"}));
  Verification of_another_list = node(1);
  of_another_list.voters = format_voters({{1, 1}, 0, ours.deployment, {8, 0, 0, {{{"b"}}}}});
  EXPECT_EQ(left_out(of_another_list), (Names{"b", "c"}));
}

TEST_F(SettingsChange, TheDroppedNodesAreComparedWithTheQuorumOfTheOldConfiguration) {
  EXPECT_EQ(dropped({node(0), node(1), node(2)}), std::pair(0, false));
  EXPECT_EQ(dropped({node(0), node(1)}), std::pair(1, false));
  EXPECT_EQ(dropped({node(0)}), std::pair(2, true));
  EXPECT_EQ(dropped({unmarked(node(0)), unmarked(node(1))}), std::pair(1, false));
  EXPECT_EQ(dropped({without_list(4), without_list(4), {}}), std::pair(2, false));
  EXPECT_EQ(dropped({without_list(4), {}, {}}), std::pair(3, true));
  EXPECT_EQ(dropped({unmarked(without_list(4))}), std::pair(0, false));
}

TEST_F(SettingsChange, TheWorstOfTheRememberedConfigurationsDecides) {
  const Verification five = without_list(5), six = without_list(6), seven = without_list(7);
  EXPECT_EQ(dropped({five, six, five, five}), std::pair(2, false));
  EXPECT_EQ(dropped({seven, node(0), seven, seven}), std::pair(2, true))
      << "a majority is worse than more nodes";
}

TEST_F(SettingsChange, TheNodesMayChangeUnlessEveryMarkAndListHasTheSameOnes) {
  const auto changes = [](const std::vector<Verification>& nodes) { return may_change_nodes(nodes, {}); };
  EXPECT_FALSE(changes({node(0), node(1, 20s), node(2)}));
  EXPECT_FALSE(changes({{}, {}, {}}));
  EXPECT_TRUE(changes({node(0), node(1), node(2), {}}));
  EXPECT_TRUE(changes({node(0), node(1), {}}));
  EXPECT_TRUE(changes({without_list(3), without_list(1), without_list(3)}));
  Verification closed = node(0);
  closed.reading.mark.settings.deployment = Deployment(kBeingReconfigured);
  EXPECT_TRUE(changes({closed, node(1), node(2)}));
}

}  // namespace
}  // namespace redlock::core
