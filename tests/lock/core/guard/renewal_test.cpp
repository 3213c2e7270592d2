// When a node that settles may renew a holder's vote (S12).
#include "lock/core/vote/live_votes.h"
#include "tests/lock/core/guard/guard_driver.h"
#include "tests/lock/core/guard/voters_driver.h"

namespace redlock::core::test {
namespace {

class GuardRenewal : public GuardTest {
 protected:
  void SetUp() override { all_ready(); }
  void reach_new_server() {
    guard.disconnected(node_at(0), now);
    nodes[0].run_id = nodes[0].history = {9, 9};
    connect(0);
    obey();
  }
  bool renews() {
    EXPECT_NE(check(0), kCounts);
    return guard.renews(node_at(0));
  }
};

TEST_F(GuardRenewal, ARestartedNodeRenewsAtOnce) {
  reach_new_server();
  EXPECT_TRUE(renews());
}

TEST_F(GuardRenewal, APromotedReplicaRenewsAfterTheGrace) {
  nodes[0].was_replica = true;
  reach_new_server();
  pass(11s);
  EXPECT_FALSE(renews());
  pass(1s);
  EXPECT_TRUE(renews());
}

TEST_F(GuardRenewal, APromotedDatabaseRenewsAfterTheGrace) {
  nodes[0].settling_left = 10103ms;  // only the longer settling shows the promotion
  reach_new_server();
  pass(11s);
  EXPECT_FALSE(renews());
  pass(1s);
  EXPECT_TRUE(renews());
}

TEST_F(GuardRenewal, ARestartedNodeDoesNotBeforeItHasBegunToSettle) {
  nodes[0].run_id = {9, 9};
  connect(0);
  EXPECT_FALSE(renews());
  obey();
  EXPECT_TRUE(renews());
}

TEST_F(GuardRenewal, ANodeThatStillNeedsAnOrderToSettleDoesNot) {
  reach_new_server();
  for (const bool evicts : {true, false}) {
    nodes[0].evicts = evicts;
    verify(0);
    EXPECT_FALSE(renews()) << evicts;
  }
}

TEST_F(GuardRenewal, ANodeWhoseClockIsInDoubtDoesNot) {
  reach_new_server();
  nodes[0].clock -= 1h;
  EXPECT_FALSE(renews());
}

TEST_F(GuardRenewal, ANodeWithoutARecentVerificationDoesNot) {
  reach_new_server();
  now = now + 2s;
  EXPECT_TRUE(renews());
  now = now + 1us;
  EXPECT_FALSE(renews());
}

TEST_F(GuardRenewal, ADemotedNodeDoesNot) {
  reach_new_server();
  nodes[0].master = false;
  EXPECT_FALSE(renews());
}

TEST_F(GuardRenewal, ANodeCountsAsReplacedBeyondTenTimesTheLongestSettling) {
  nodes[0].settling = true;
  // The quarantine is max_ttl, the drift of 1% and 2 ms, and the grace.
  nodes[0].settling_left = 10 * (10s + 102ms + 12s);
  EXPECT_TRUE(renews());
  nodes[0].settling_left += 1ms;
  EXPECT_FALSE(renews());
}

TEST_F(GuardRenewal, AReplicaOfTheOldServerMayHaveBeenPromotedElsewhere) {
  nodes[0].replicas = 1;
  pass(2s);
  nodes[0].replicas = 0;
  reach_new_server();
  EXPECT_FALSE(renews());
}

TEST_F(GuardRenewal, AReplacedNodeDoesNot) {
  Reading retired = reading(0);
  retired.settling = true;
  retired.settling_left = kSettlesForEver;
  guard.checked(node_at(0), retired, now, commands);
  EXPECT_FALSE(guard.renews(node_at(0)));
}

TEST_F(GuardRenewal, AServerThatHasMovedFromAnotherAddressDoesNot) {
  guard.disconnected(node_at(1), now);
  nodes[0] = nodes[1];
  connect(0);
  EXPECT_EQ(check(0).cause, Cause::settling);
  EXPECT_FALSE(renews());
}

TEST_F(GuardRenewal, AVoteOfAServerWithTwoAddressesIsNotRenewedByItsSuccessor) {
  guard.disconnected(node_at(1), now);
  nodes[1] = nodes[0];
  connect(1);
  EXPECT_EQ(check(0), kCounts);
  reach_new_server();
  EXPECT_FALSE(renews());
}

TEST(LiveVotes, OnlyAValidVoteOfTheSameNodeIsRenewed) {
  const LiveVotes votes(NodeSet::of(node_at(0)), kStart + 1s);
  Reply reply = test::renewable();
  EXPECT_TRUE(votes.with_renewal(node_at(0), reply, kStart).counted());
  EXPECT_FALSE(votes.with_renewal(node_at(0), reply, kStart + 1s).counted());
  EXPECT_FALSE(votes.with_renewal(node_at(1), reply, kStart).counted());
  reply.kind = ReplyKind::held;
  EXPECT_FALSE(votes.with_renewal(node_at(0), reply, kStart).counted()) << "a refusal must not end the lease";
}

TEST_F(VotersTest, ANewListAllowsRenewalsOnlyIfItHasTheSameNodes) {
  verify(right);
  for (const std::string& name : right.names) empty(name);
  Client newcomer(right.names);
  verify(newcomer);
  verify(right);
  EXPECT_TRUE(right.voters.allows_renewal(node_at(0)));

  for (const std::string& name : wrong.names) empty(name);
  verify(wrong);
  right.voters.read(node_at(0), servers["a"].id, servers["a"].text, true);
  EXPECT_FALSE(right.voters.allows_renewal(node_at(0)));
  verify(right);
  EXPECT_FALSE(right.voters.allows_renewal(node_at(0)));
}

TEST_F(VotersTest, AHolderRestoresTheListAlthoughItHasNeverReachedOneNode) {
  verify(right);
  const std::vector<std::string> reachable = {"a", "b", "c", "d"};
  Client holder(right.names);
  verify(holder, reachable);
  for (const std::string& name : reachable) empty(name);
  verify(holder, reachable);
  EXPECT_TRUE(holder.voters.allows_renewal(node_at(0)));
}

}  // namespace
}  // namespace redlock::core::test
