// Which votes count (guard.h), and when a node must settle because it may have forgotten votes. The client
// checks a node with each vote, and verifies it in more detail every second. Tags such as `// S6` name rules
// of docs/internals/protocol.md.
#include "lock/core/guard/guard.h"

#include "tests/lock/core/guard/guard_driver.h"

namespace redlock::core::test {
namespace {

constexpr Millis kSettle = settle_time(kMaxTtl, Millis{0});

TEST(SettleTime, OutlivesEveryLeaseEvenIfAClockIsOnePercentOff) {
  EXPECT_EQ(settle_time(10s, 0ms), 10102ms);
  EXPECT_EQ(settle_time(30s, 12s), 42302ms);
  EXPECT_EQ(settle_time(5ms, 0ms), 8ms) << "rounded up";
}

TEST_F(GuardTest, ANewNodeSettles) {
  connect(0);
  EXPECT_EQ(check(0), (NodeVerdict{Cause::settling, kSettle}));
  const auto orders = obey();
  ASSERT_EQ(orders.size(), 1U);
  EXPECT_TRUE(orders[0].settle);
  EXPECT_EQ(orders[0].why, Why::lost);
  EXPECT_EQ(orders[0].mark, (Mark{nodes[0].run_id, nodes[0].history, 0, kSettings}));
  EXPECT_EQ(check(0), (NodeVerdict{Cause::settling, 3s})) << "what the node says is left";
  nodes[0].settling = false;
  EXPECT_EQ(check(0), kCounts);
}

TEST_F(GuardTest, ARestartedNodeSettlesEvenIfItKeptItsKeys) {
  all_ready();
  guard.disconnected(node_at(0), now);
  nodes[0].run_id = {7, 7};
  connect(0);
  EXPECT_EQ(check(0).cause, Cause::settling);
  ASSERT_EQ(obey().size(), 1U);
  EXPECT_EQ(check(0).cause, Cause::settling);
}

// A replica that was promoted may have forgotten votes, so its own must not count. It has a new replication
// id. The client reads this id with each vote, and need not wait for the next verification.
TEST_F(GuardTest, ANodePromotedOnALiveConnectionDoesNotVote) {
  all_ready();
  nodes[0].master = false;
  EXPECT_EQ(check(0).cause, Cause::read_only);
  nodes[0].master = true;
  nodes[0].history = {9, 9};
  nodes[0].was_replica = true;
  EXPECT_EQ(check(0).cause, Cause::settling);
  const auto orders = obey();
  ASSERT_EQ(orders.size(), 1U);
  EXPECT_TRUE(orders[0].settle);
  EXPECT_EQ(orders[0].grace, 12s) << "its former master may go on";
}

TEST_F(GuardTest, ANodeThatGetsAReplicaKeepsItsVote) {
  all_ready();
  nodes[0].history = {9, 9};
  nodes[0].replicas = 1;
  EXPECT_NE(check(0), kCounts) << "not before the mark is right again";
  const auto orders = obey();
  ASSERT_EQ(orders.size(), 1U);
  EXPECT_FALSE(orders[0].settle);
  EXPECT_EQ(orders[0].expected.history, (ServerId{2, 1}));
  EXPECT_EQ(check(0), kCounts);
}

TEST_F(GuardTest, AFlushedNodeSettles) {
  all_ready();
  nodes[0].mark_state = MarkState::missing;
  EXPECT_EQ(check(0).cause, Cause::settling);
  ASSERT_EQ(obey().size(), 1U);
  EXPECT_TRUE(nodes[0].settling);
}

TEST_F(GuardTest, ANodeThatAnotherClientMadeSettleDoesNotVote) {
  all_ready();
  nodes[0].settling = true;
  EXPECT_EQ(check(0), (NodeVerdict{Cause::settling, 3s}));
}

TEST_F(GuardTest, ANodeThatMayEvictDoesNotVoteAndSettlesAfterwards) {
  all_ready();
  nodes[0].evicts = true;
  pass(2s);
  EXPECT_EQ(check(0).cause, Cause::evicting);
  EXPECT_FALSE(nodes[0].settling) << "it would not help yet";
  nodes[0].evicts = false;
  pass(2s);
  EXPECT_TRUE(nodes[0].settling);
  nodes[0].settling = false;
  pass(2s);
  EXPECT_EQ(check(0), kCounts) << "once is enough";
}

TEST_F(GuardTest, ANodeThatEvictedKeysSinceTheVerificationDoesNotVote) {
  all_ready();
  nodes[0].lost = 3;
  EXPECT_EQ(check(0).cause, Cause::settling);
  const auto orders = obey();
  ASSERT_EQ(orders.size(), 1U);
  EXPECT_EQ(orders[0].why, Why::again);
  EXPECT_EQ(orders[0].mark.lost, 3);
  nodes[0].settling = false;
  EXPECT_EQ(check(0), kCounts);
}

TEST_F(GuardTest, AResetCounterDoesNotCountAsAnEviction) {
  nodes[0].lost = 5;
  all_ready();
  nodes[0].lost = 0;
  EXPECT_NE(check(0), kCounts);
  const auto orders = obey();
  ASSERT_EQ(orders.size(), 1U);
  EXPECT_FALSE(orders[0].settle);
  EXPECT_EQ(check(0), kCounts);
}

TEST_F(GuardTest, AVoteNeedsARecentVerification) {
  all_ready();
  now = now + Guard::kVerifiedFor + 2ms;
  EXPECT_EQ(check(0).cause, Cause::unverified);
  obey();
  EXPECT_EQ(check(0), kCounts);
}

TEST_F(GuardTest, ANewConnectionNeedsAVerificationOfItsOwn) {
  all_ready();
  guard.disconnected(node_at(0), now);
  guard.connected(node_at(0), nodes[0].run_id, now);
  EXPECT_EQ(check(0).cause, Cause::unverified);
}

// marks_test.cpp shows what such a node means for the votes of the others.
TEST_F(GuardTest, ANodeWithOtherSettingsOrACorruptMarkDoesNotVoteAndIsLeftAlone) {
  all_ready();
  for (const DeploymentSettings& settings : {DeploymentSettings{3, kMaxTtl, Deployment("default")},
                                             DeploymentSettings{5, 11s, Deployment("default")},
                                             DeploymentSettings{5, kMaxTtl, Deployment("shop")}}) {
    nodes[4].mark.settings = settings;
    EXPECT_EQ(check(4).cause, Cause::mismatch);
    EXPECT_TRUE(obey().empty());
    nodes[4].mark.settings = kSettings;
    EXPECT_EQ(check(4), kCounts);
  }
  nodes[4].mark_state = MarkState::garbled;
  EXPECT_EQ(check(4).cause, Cause::unverified);
  EXPECT_TRUE(obey().empty());
}

TEST_F(GuardTest, AnAliasCostsOneVote) {  // S6, I3
  nodes[3].clock += 1h;
  all_ready();
  guard.disconnected(node_at(1), now);
  nodes[1] = nodes[3];
  connect(1);
  pass(5s);
  EXPECT_EQ(check(1).cause, Cause::same_server);
  for (const int i : {0, 2, 3, 4}) EXPECT_EQ(check(i), kCounts) << i;
  EXPECT_FALSE(nodes[1].settling) << "the other server's clock is not mistaken for a step";
}

TEST_F(GuardTest, AnAliasInheritsTheVoteOnlyAfterMaxTtl) {  // S6
  all_ready();
  nodes[1] = nodes[3];
  connect(1);
  guard.disconnected(node_at(3), now);
  pass(2s);
  connect(3);
  EXPECT_EQ(check(3), kCounts) << "a short interruption does not move the vote";
  guard.disconnected(node_at(3), now);
  pass(kMaxTtl - 1s);
  EXPECT_NE(check(1), kCounts);
  pass(3s);
  EXPECT_EQ(check(1), kCounts);
}

// A server may return under the address of another node. Its votes under the old address may still count, so
// its new ones must not.
TEST_F(GuardTest, AServerVotesThroughOneAddressUntilItsOldVotesAreOver) {  // S6
  all_ready();
  guard.disconnected(node_at(0), now);
  guard.disconnected(node_at(1), now);
  nodes[1].run_id = nodes[0].run_id;
  connect(1);
  obey();
  nodes[1].settling = false;
  // The verdict is `settling`, because waiting helps: the server's old votes end.
  EXPECT_EQ(check(1).cause, Cause::settling);
  EXPECT_GT(check(1).time_left, kMaxTtl - 1s);
  EXPECT_EQ(check(2), kCounts);
  pass(max_key_lifetime(kMaxTtl) - 1s);
  EXPECT_EQ(check(1).cause, Cause::settling);
  pass(2s);
  EXPECT_EQ(check(1), kCounts);
}

TEST_F(GuardTest, VotesFromBeforeAServerWasFoundTwiceAreRemembered) {  // S6
  guard = Guard({false, kSettings, 0ms});
  guard.connected(node_at(0), {1, 1}, now);
  guard.connected(node_at(1), {1, 1}, now);
  guard.disconnected(node_at(0), now);
  EXPECT_EQ(check(1).cause, Cause::settling) << "the first may have voted while it was alone";
  // Nodes 0 and 1 are the same server again for a moment. The guard must still remember the votes that this
  // server gave before, as node 0.
  guard.connected(node_at(0), {1, 1}, now);
  guard.disconnected(node_at(0), now);
  EXPECT_EQ(check(1).cause, Cause::settling);
}

TEST_F(GuardTest, WithTheGuardOffOnlyDuplicateServersAreRefused) {
  guard = Guard({false, kSettings, 0ms});
  guard.connected(node_at(0), {1, 1}, now);
  guard.connected(node_at(1), {1, 2}, now);
  EXPECT_EQ(check(0), kCounts);
  EXPECT_TRUE(guard.duplicates().empty());
  guard.connected(node_at(1), {1, 1}, now);
  EXPECT_EQ(guard.duplicates().count(), 2);
  EXPECT_FALSE(guard.deadline(now));
  EXPECT_TRUE(commands.empty());
}

TEST_F(GuardTest, ServersWithoutARunIdAreNoDuplicates) {
  guard.connected(node_at(0), {}, now);
  guard.connected(node_at(1), {}, now);
  EXPECT_TRUE(guard.duplicates().empty());
}

// Waiting does not help with a node that reports no run id, so the verdict must not be `settling`.
TEST_F(GuardTest, ANodeWithoutARunIdNeverCountsAndDoesNotSettle) {
  all_ready();
  guard.disconnected(node_at(0), now);
  guard.connected(node_at(0), {}, now);
  Verification found;
  found.reading = reading(0);
  found.reading.failed = Cause::unverified;
  found.missing.add(InfoLine::run_id);
  nodes[0].mark_state = MarkState::missing;
  guard.verified(node_at(0), found, now, commands);
  EXPECT_TRUE(obey().empty());
  EXPECT_EQ(check(0), (NodeVerdict{Cause::unverified, kNoTimeLeft}));
  EXPECT_TRUE(guard.missing(node_at(0)).has(InfoLine::run_id));
  EXPECT_EQ(check(1), kCounts);
  guard.disconnected(node_at(0), now);
  connect(0);  // another server
  EXPECT_TRUE(guard.missing(node_at(0)).empty());
}

TEST_F(GuardTest, ARefusedCheckDoesNotCount) {
  all_ready();
  Reading refused;
  refused.failed = Cause::permission;
  EXPECT_EQ(guard.checked(node_at(0), refused, now, commands).verdict.cause, Cause::permission);
}

TEST_F(GuardTest, AnOrderThatFailedIsRepeated) {
  connect(0);
  ASSERT_EQ(commands.size(), 1U);
  commands.clear();
  guard.order_ended(node_at(0), OrderResult::failed, now, commands);
  EXPECT_TRUE(commands.empty()) << "not in a loop";
  now = now + Guard::kVerifyEvery;
  guard.on_wake(now, in_use, commands);
  EXPECT_EQ(obey().size(), 1U);
}

TEST_F(GuardTest, VerifiesEverySecond) {
  all_ready();
  ASSERT_TRUE(guard.deadline(now));
  EXPECT_LE(remaining(*guard.deadline(now), now), Guard::kVerifyEvery);
  now = *guard.deadline(now);
  guard.on_wake(now, in_use, commands);
  EXPECT_FALSE(commands.empty());
  for (const auto& command : commands) EXPECT_EQ(command.kind, GuardCommand::Kind::verify);
  const auto asked = commands.size();
  guard.on_wake(now, in_use, commands);
  EXPECT_EQ(commands.size(), asked) << "one question at a time";
}

}  // namespace
}  // namespace redlock::core::test
