// The exact step that `redlock replace` takes in each state of the nodes (rule S11 in
// docs/internals/protocol.md). replacement_test.cpp has whole replacements.
#include <gtest/gtest.h>

#include "admin/rules/replacement.h"
#include "tests/support/mentions.h"

namespace redlock::core {
namespace {

// The new node x replaces c.
class ReplacementSteps : public testing::Test {
 protected:
  using Kind = ReplacementStep::Kind;
  using Place = std::optional<std::size_t>;
  using Writes = decltype(ReplacementStep::writes);
  static constexpr Deployment kShop{"shop"};
  static constexpr std::size_t kOld = 2, kNew = 3;

  [[nodiscard]] std::string copy(std::size_t node, Place place, const VoterList& list) const {
    return format_voters({seen[node].server, place, kShop, list});
  }
  void store(const VoterList& list) {
    for (std::size_t node = 0; node < 3; ++node) seen[node].voters = copy(node, node, list);
  }
  void silence(std::size_t node) { seen[node] = {seen[node].name}; }
  [[nodiscard]] Writes::value_type write(std::size_t node, Place place, const VoterList& list) const {
    return {node, {seen[node].voters, copy(node, place, list)}};
  }
  [[nodiscard]] ReplacementStep next(std::optional<ListState> waited = {}) const {
    return next_step(kShop, seen, kOld, kNew, waited);
  }

  const VoterList before{7, 0, 0, {{{"a"}}, {{"b"}}, {{"c"}}}};
  const VoterList leaving{7, 1, 0, {{{"a"}}, {{"b"}}, {{"c"}, true, "x"}}};
  const VoterList after{7, 2, 0, {{{"a"}}, {{"b"}}, {{"x"}}}};
  std::vector<SeenNode> seen{
      {"a", true, {1, 2}}, {"b", true, {4, 8}}, {"c", true, {16, 32}}, {"x", true, {64, 0}}};
};

TEST_F(ReplacementSteps, TheOldNodeIsFirstMarkedAsLeavingOnAllListedNodes) {
  store(before);
  const ReplacementStep step = next(ListState{7, 1});
  EXPECT_EQ(step.kind, Kind::write);
  EXPECT_EQ(step.writes, (Writes{write(0, 0, leaving), write(1, 1, leaving), write(2, 2, leaving)}));
  EXPECT_EQ(step.list, (ListState{7, 1}));
  EXPECT_FALSE(step.retire || step.replaced);
}

TEST_F(ReplacementSteps, NothingIsWrittenIfTheOtherNodesAreNoMajority) {
  store(before);
  silence(0);
  EXPECT_EQ(next().kind, Kind::nodes);
  EXPECT_EQ(next().writes, Writes{});
}

TEST_F(ReplacementSteps, TheOldNodeRetiresOnlyAfterAMajorityKnowsThatItLeaves) {
  store(leaving);
  EXPECT_TRUE(next().retire);
  EXPECT_EQ(next(ListState{7, 1}).writes, Writes{}) << "the wait begins after that";
  seen[1].voters = copy(1, 1, before);
  EXPECT_FALSE(next().retire);
  silence(1);
  EXPECT_FALSE(next().retire);
  EXPECT_EQ(next(ListState{7, 1}).kind, Kind::nodes);
}

// Clients that do not read the list would count its votes again afterwards.
TEST_F(ReplacementSteps, ARetiredNodeSettlesForMoreThanAYear) {
  EXPECT_EQ(kSettlesForEver, std::chrono::hours(10000));
}

TEST_F(ReplacementSteps, ARetiredNodeProvesThatAMajorityKnew) {
  store(leaving);
  seen[kOld].settles = true;
  EXPECT_FALSE(next().retire) << "once is enough";
  silence(1);
  EXPECT_EQ(next().kind, Kind::wait);
  seen[0].voters = "";
  EXPECT_EQ(next(ListState{7, 1}).kind, Kind::write);
  EXPECT_EQ(next(ListState{7, 1}).writes, Writes{write(0, 0, leaving)});
}

TEST_F(ReplacementSteps, TheNewNodeIsListedOnlyAfterAWaitForThisVersionOfTheList) {
  store(leaving);
  seen[kOld].settles = true;
  for (const ListState other : {ListState{8, 1}, ListState{7, 0}}) EXPECT_EQ(next(other).kind, Kind::wait);
  const ReplacementStep step = next(ListState{7, 1});
  EXPECT_EQ(step.writes, (Writes{write(0, 0, after), write(1, 1, after), write(2, std::nullopt, after),
                                 write(3, 2, after)}));
  EXPECT_EQ(step.list, (ListState{7, 2}));
  EXPECT_TRUE(step.replaced);
}

TEST_F(ReplacementSteps, AFinishedReplacementNeedsNoAnswerFromTheOldNode) {
  store(after);
  seen[kNew].voters = copy(kNew, 2, after);
  seen[kOld].voters = copy(kOld, std::nullopt, after);
  EXPECT_EQ(next().kind, Kind::done);
  seen[kOld].voters = "";
  EXPECT_EQ(next().kind, Kind::refused) << "the operator has mistyped its address";
  silence(kOld);
  EXPECT_EQ(next().kind, Kind::done);
}

TEST_F(ReplacementSteps, TheCopyOnTheNewNodeIsIgnored) {
  store(before);
  seen[kNew].voters = copy(kNew, 0, {7, 9, 0, before.nodes});
  EXPECT_EQ(next().list, (ListState{7, 1}));
  EXPECT_EQ(next().writes.back(), write(kNew, std::nullopt, leaving));
}

TEST_F(ReplacementSteps, WithoutAListOfThisDeploymentOneIsMadeFromTheOldNodes) {
  seen[0].voters = format_voters({seen[0].server, 0, Deployment("other"), after});
  EXPECT_EQ(next().writes.at(0), write(0, 0, {63, 1, 0, leaving.nodes}));
}

TEST_F(ReplacementSteps, ANodeUnderAnotherNameIsKnownOnlyByItsCopyOfThisListFromThisRun) {
  store({7, 2, 0, before.nodes});
  seen[kOld].name = "other name";
  const auto kind_with = [&](const std::string& text) {
    seen[kOld].voters = text;
    return next().kind;
  };
  EXPECT_EQ(kind_with(copy(kOld, 2, before)), Kind::write);
  EXPECT_EQ(kind_with(copy(kOld, std::nullopt, before)), Kind::refused);
  EXPECT_EQ(kind_with(copy(kOld, 2, {8, 2, 0, before.nodes})), Kind::refused);
  EXPECT_EQ(kind_with(copy(kNew, 2, before)), Kind::refused);
}

TEST_F(ReplacementSteps, AServerThatKnowsThatItIsNoNodeIsNotTakenForOneByItsName) {
  store(before);
  seen[kOld].voters = copy(kOld, std::nullopt, before);
  EXPECT_EQ(next().kind, Kind::refused);
}

TEST_F(ReplacementSteps, TwoNodesCannotReplaceOne) {
  seen.erase(seen.begin());
  const ReplacementStep step = next_step(kShop, seen, 1, 2, {});
  EXPECT_EQ(step.kind, Kind::refused);
  EXPECT_TRUE(redlock::test::mentions(step.why, {"two-node"}));
}

TEST_F(ReplacementSteps, TheFirstNodeCountsLikeAnyOther) {
  store(before);
  seen[0].voters = copy(0, 0, {7, 1, 0, {{{"a"}, true, "x"}, {{"b"}}, {{"c"}}}});
  EXPECT_EQ(next().kind, Kind::refused) << "only its copy shows that x is replacing it already";
  store({7, 2, 0, before.nodes});
  seen[0] = {"other name", true, seen[0].server, copy(0, 0, before)};
  EXPECT_EQ(next().kind, Kind::write);
}

TEST_F(ReplacementSteps, TheOldNodeCanLeaveBeforeTheNewOneAnswers) {
  store(before);
  silence(kNew);
  EXPECT_EQ(next().kind, Kind::write);
}

}  // namespace
}  // namespace redlock::core
