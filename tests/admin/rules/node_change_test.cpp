// Which long locks each administrative command would leave without a majority.
#include "admin/rules/node_change.h"

#include <gtest/gtest.h>

#include "lock/core/guard/marks.h"

namespace redlock::core {
namespace {

using namespace std::chrono_literals;

// A letter for each node. ?: no answer; -: no entry; k: intact; g: its key is gone; v: an older version.
bool endangers(const NodeChange& change, std::string_view nodes, Millis ttl = 1h) {
  IndexPages pages;
  for (const char node : nodes) {
    const IndexEntry entry{{1, 1}, "n", node == 'v' ? "1" : "2", ttl, node == 'g' ? 0ms : ttl};
    auto& page = pages.emplace_back();
    if (node != '?') page.emplace().entries.assign(node == '-' ? 0 : 1, entry);
  }
  return change.endangers(compare_indexes(pages, 30s).at(0));
}

using Layouts = std::initializer_list<const char*>;
void expect_verdicts(const NodeChange& change, Layouts safe, Layouts endangered) {
  for (const char* nodes : safe) EXPECT_FALSE(endangers(change, nodes)) << nodes;
  for (const char* nodes : endangered) EXPECT_TRUE(endangers(change, nodes)) << nodes;
}

// Replaces the first of `size` nodes by one after the last.
class PlannedReplacement {
 public:
  explicit PlannedReplacement(std::size_t size, bool old_answers = true) : new_(size) {
    for (std::size_t i = 0; i <= size; ++i)
      nodes_.push_back({"n" + std::to_string(i), i > 0 || old_answers, {i + 1, 1}});
  }

  // Carries out a step, or only its first write, and returns what had to be checked before it.
  std::optional<NodeChange> step(bool is_interrupted = false) {
    const ReplacementStep next = next_step(Deployment("d"), nodes_, 0, new_, waited_);
    const auto change = change_by_replacement(next, nodes_, 0, new_, 30s);
    for (const auto& [i, write] : next.writes) {
      nodes_[i].voters = write.text;
      if (is_interrupted) break;
    }
    nodes_[0].settles = nodes_[0].settles || next.retire;
    if (next.kind == ReplacementStep::Kind::wait) waited_ = next.list;
    return change;
  }
  std::vector<NodeChange> run() {
    std::vector<NodeChange> checks;
    for (int steps = 0; steps < 20; ++steps)
      if (const auto change = step(true)) checks.push_back(*change);
    return checks;
  }
  void add_alias_of(std::size_t node) { nodes_.push_back(SeenNode(nodes_[node])); }

 private:
  std::size_t new_;
  std::vector<SeenNode> nodes_;
  std::optional<ListState> waited_;
};

TEST(NodeChange, ReplacementIsCheckedBeforeTheOldNodeLeavesAndBeforeTheNewOneJoins) {
  const auto checks = PlannedReplacement(3).run();
  ASSERT_EQ(checks.size(), 2U);
  for (const NodeChange& check : checks)
    expect_verdicts(check, {"kkk-", "-kk-", "k---", "-k-k", "ggg-"},
                    {"kk--", "k-k-", "kkv-", "kk?-", "kk-k"});
  EXPECT_FALSE(endangers(checks[0], "kk--", 30s)) << "it expires during the wait";
  EXPECT_TRUE(endangers(checks[0], "kk--", 30001ms));
  EXPECT_TRUE(endangers(checks[1], "kk--", 1ms));
}

TEST(NodeChange, DeadNodeMayHaveEveryLock) {
  const auto checks = PlannedReplacement(3, false).run();
  ASSERT_EQ(checks.size(), 2U);
  for (const NodeChange& check : checks) expect_verdicts(check, {"?kk-", "?g--"}, {"?k--", "-k--"});
}

TEST(NodeChange, LargerDeploymentsNeedTheirOwnMajority) {
  expect_verdicts(PlannedReplacement(4).run().at(0), {"-kkk-", "kk---"}, {"kkk--"});
  expect_verdicts(PlannedReplacement(5).run().at(0), {"kkkk?-", "kk----"}, {"kkk---", "kk?---", "kkk?--"});
}

TEST(NodeChange, TwoAddressesOfOneNodeAreOneCopy) {
  PlannedReplacement replacement(3);
  replacement.step();
  replacement.add_alias_of(1);
  EXPECT_TRUE(endangers(replacement.run().at(0), "kk--k"));
}

TEST(NodeChange, ScanMustMeetEveryMajority) {
  const NodeChange check = PlannedReplacement(3).run().at(0);
  EXPECT_TRUE(check.is_covered_by(NodeSet::first(2)));
  EXPECT_FALSE(check.is_covered_by(NodeSet::of(node_at(1)) | NodeSet::of(node_at(3))));
}

// The first `kept` of `size` nodes belong to a deployment of `old_size` nodes. The others are new.
std::optional<NodeChange> reconfiguration(int old_size, int kept, int size,
                                          std::string_view deployment = "d") {
  std::vector<Verification> nodes(static_cast<std::size_t>(size));
  for (Verification& node : std::span(nodes).first(static_cast<std::size_t>(kept))) {
    node.reading.mark_state = MarkState::present;
    node.reading.mark.settings = {static_cast<std::uint8_t>(old_size), 30s, Deployment(deployment)};
  }
  return change_by_reconfiguration(nodes, {}, 30s);
}

TEST(NodeChange, ReconfigurationNeedsAMajorityOfTheNewNodes) {
  EXPECT_FALSE(reconfiguration(3, 3, 3));
  expect_verdicts(reconfiguration(1, 1, 3).value(), {"g--"}, {"k--"});
  expect_verdicts(reconfiguration(3, 3, 5).value(), {"kkk--", "k----"}, {"kk---", "kkv--"});
  expect_verdicts(reconfiguration(3, 3, 7).value(), {}, {"kkk----"});
  expect_verdicts(reconfiguration(5, 3, 3).value(), {"kk-"}, {"k--"});
  expect_verdicts(reconfiguration(3, 2, 3).value(), {"kk-"}, {"k--"});
  EXPECT_FALSE(endangers(reconfiguration(1, 1, 3).value(), "k--", 30s))
      << "it expires while the nodes settle";
}

TEST(NodeChange, InterruptedReconfigurationProtectsSingleCopies) {
  expect_verdicts(reconfiguration(3, 3, 3, kBeingReconfigured).value(), {"kk-"}, {"k--"});
}

TEST(NodeChange, ForcedNodesMayHaveLostAnyLock) {
  const NodeSet first = NodeSet::first(1), last = NodeSet::of(node_at(2));
  expect_verdicts(change_by_force(3, first, {}), {"kk-", "g--"}, {"k--"});
  expect_verdicts(change_by_force(3, NodeSet::first(2), {}), {"kk-", "--k"}, {"k--"});
  expect_verdicts(change_by_force(3, first, last), {"k-?"}, {});
}

TEST(NodeChange, HealedNodeMayHaveGrantedALockAlone) {
  const NodeChange change = change_by_healing(3, NodeSet::first(1), 10s);
  expect_verdicts(change, {"kk-", "-k-"}, {"k--"});
  EXPECT_FALSE(endangers(change, "k--", 10s));
  expect_verdicts(change_by_healing(5, NodeSet::first(2), 10s), {"--k--"}, {"-k---"});
}

TEST(NodeChange, AStepThatWritesNothingNeedsNoCheck) {
  EXPECT_FALSE(change_by_replacement({ReplacementStep::Kind::nodes}, std::vector<SeenNode>(4), 0, 3, 30s));
}

TEST(NodeChange, TheSmallestOldDeploymentDecidesWhichLocksMayBeHeld) {
  std::vector<Verification> nodes(3);
  for (Verification& node : nodes) {
    node.reading.mark_state = MarkState::present;
    node.reading.mark.settings = {3, 30s, Deployment("d")};
  }
  nodes[1].reading.mark.settings.nodes = 1;
  expect_verdicts(change_by_reconfiguration(nodes, {}, 30s).value(), {"kk-"}, {"-k-"});
}

TEST(NodeChange, ASingleRemainingNodeCanBeChecked) {
  EXPECT_TRUE(reconfiguration(2, 1, 1).value().is_covered_by(NodeSet::first(1)));
}

}  // namespace
}  // namespace redlock::core
