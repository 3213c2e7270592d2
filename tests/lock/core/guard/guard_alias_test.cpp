// One server has one vote, however many addresses lead to it (S6).
#include <utility>

#include "tests/lock/core/guard/guard_driver.h"

namespace redlock::core::test {
namespace {

constexpr NodeVerdict kSameServer{Cause::same_server, kNoTimeLeft};
constexpr ServerId kServer{5, 5};

class GuardAlias : public GuardTest {
 protected:
  // Node 1 becomes an alias of node 0.
  void add_alias() {
    start_over();
    nodes[1] = nodes[0];
    connect(1);
  }
  void visit_briefly(Node node, ServerId server) {
    guard.connected(node, server, now);
    guard.disconnected(node, now);
  }
};

TEST_F(GuardAlias, AnAliasThatLeavesHasGivenNoVotes) {
  add_alias();
  guard.disconnected(kB, now);
  EXPECT_EQ(check(0), kCounts);
}

TEST_F(GuardAlias, ADisconnectedNodeIsUnverifiedAndNotTakenForAnotherServer) {  // L10
  guard.disconnected(kA, now);
  EXPECT_EQ(check(0), kUnverified);
}

TEST_F(GuardAlias, OnlyTheFirstAddressGetsOrders) {
  add_alias();
  nodes[0].mark_state = nodes[1].mark_state = MarkState::missing;
  verify_all();
  EXPECT_EQ(take_commands(), "order 0");
}

TEST_F(GuardAlias, AnAliasNeedsAVerificationToInheritTheVote) {
  add_alias();
  guard.disconnected(kA, now);
  now = now + 10102ms - 1us;
  verify(1);
  EXPECT_EQ(check(1), (NodeVerdict{Cause::settling, 1ms}));
  now = now + 1us;
  verify(2);
  EXPECT_EQ(check(1), kUnverified);
  verify(1);
  EXPECT_EQ(check(1), kCounts);
}

TEST_F(GuardAlias, AnotherNodesConnectionDoesNotLetItInherit) {  // I1
  add_alias();
  guard.disconnected(kA, now);
  now = now + 1min;
  guard.connected(kA, kServer, now);
  EXPECT_EQ(guard.reject_duplicate_vote(kB, now), kUnverified);
  verify(1);
  EXPECT_TRUE(guard.aliases().empty());
}

TEST_F(GuardAlias, TheFirstAddressKeepsTheVoteUntilTheAliasHasInheritedIt) {
  for (const auto& [first, alias] : {std::pair(kA, kB), std::pair(kB, kA)}) {
    guard = Guard(guard.setup());
    for (const Node node : {first, alias}) guard.connected(node, kServer, now);
    guard.disconnected(first, now);
    guard.connected(first, kServer, now + 1min);
    EXPECT_EQ(guard.aliases(), NodeSet::of(alias));
  }
}

TEST_F(GuardAlias, AnInquiryDoesNotWaitForAnAlias) {
  add_alias();
  for (auto& node : nodes) node.clock += 40s;
  check(0);
  obey();
  EXPECT_EQ(stops, 1);
}

TEST_F(GuardAlias, AVerificationMayRevealIt) {
  start_over();
  nodes[1] = nodes[0];
  verify(1);
  EXPECT_EQ(check(1), kSameServer);
  EXPECT_EQ(guard.duplicates(), NodeSet::first(2));
}

TEST_F(GuardAlias, UnidentifiedServersAreNoAliases) {
  for (const Node node : {kA, kB}) guard.connected(node, {}, now);
  EXPECT_TRUE(guard.aliases().empty());
}

TEST_F(GuardAlias, AServerThatMovedWaitsForItsLatestVotes) {
  visit_briefly(kA, kServer);
  now = now + 5s;
  visit_briefly(kA, kServer);
  guard.connected(kB, kServer, now);
  EXPECT_EQ(guard.reject_duplicate_vote(kB, now), kMustSettle);
  EXPECT_FALSE(guard.reject_duplicate_vote(kB, now + 10102ms));
}

TEST_F(GuardAlias, ItStillWaitsAfterFurtherConnectionsToEitherAddress) {
  visit_briefly(kA, kServer);
  visit_briefly(kA, {6, 6});
  for (int i = 0; i < 2; ++i) guard.connected(kB, kServer, now);
  EXPECT_EQ(guard.reject_duplicate_vote(kB, now), kMustSettle);
  EXPECT_TRUE(guard.aliases().empty()) << "it is no alias of itself";
}

TEST_F(GuardAlias, SecondVotesAreSuspectedWhileThereIsAnAliasOrAFormerServer) {
  guard.connected(kA, kServer, now);
  EXPECT_FALSE(guard.may_have_duplicate_votes());
  guard.connected(kB, kServer, now);
  EXPECT_TRUE(guard.may_have_duplicate_votes());
  for (const Node node : {kB, kA}) guard.disconnected(node, now);
  EXPECT_TRUE(guard.may_have_duplicate_votes());
  guard.connected(kA, kServer, now + 10102ms);
  EXPECT_FALSE(guard.may_have_duplicate_votes());
}

TEST_F(GuardAlias, WithTheGuardOffNoNodeVotesWhileTwoAreTheSameServer) {
  guard = Guard({false, kSettings, 0ms});
  for (const Node node : {kA, kB}) guard.connected(node, kServer, now);
  connect(2);
  for (const int node : {0, 1, 2}) EXPECT_EQ(check(node), kSameServer) << node;
  guard.disconnected(kA, now);
  EXPECT_EQ(check(2), kCounts);
  EXPECT_EQ(check(1), kMustSettle);
  now = now + 10102ms;
  EXPECT_EQ(check(1), kCounts) << "no verification will come";
}

}  // namespace
}  // namespace redlock::core::test
