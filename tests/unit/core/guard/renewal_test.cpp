// When a node that settles may renew a holder's vote (S12, C6), when a slot's owner keeps voting under a new epoch (C7),
// and when a node that may evict keys must settle (S13).
#include "core/guard/succession.h"
#include "core/vote/live_votes.h"
#include "unit/core/guard/guard_driver.h"
#include "unit/core/guard/voters_driver.h"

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
  const LiveVotes votes(NodeSet::of(node_at(0)), VoteEnds(kStart + 1s));
  Reply reply{.kind = ReplyKind::granted, .cause = Cause::settling, .counted = false, .renews = true};
  EXPECT_TRUE(votes.with_renewal(node_at(0), reply, kStart).counted);
  EXPECT_FALSE(votes.with_renewal(node_at(0), reply, kStart + 1s).counted);
  EXPECT_FALSE(votes.with_renewal(node_at(1), reply, kStart).counted);
  reply.kind = ReplyKind::held;
  EXPECT_FALSE(votes.with_renewal(node_at(0), reply, kStart).counted) << "a refusal must not end the lease";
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

class SlotSuccession : public testing::Test {
 protected:
  static constexpr Succession::Limits kLimits{30s, 12s, 10s};
  static constexpr ServerId kOld{1, 1};
  static constexpr ServerId kNew{2, 2};

  SlotSuccession() { succession.voted(owner(kOld, 1, kStart)); }
  static Reading owner(ServerId member, std::int64_t epoch, Instant named) {
    Reading reading;
    reading.history = reading.mark.server = member;
    reading.mark.lost = with_epoch(0, 1);
    reading.lost = with_epoch(0, epoch);
    reading.ownership = {named, named, epoch, member};
    return reading;
  }
  bool new_owner_renews(Micros after, ServerId ceded_by) {
    Reading reading = owner(kNew, 2, kStart + after);
    reading.ownership.value().ceded_by = ceded_by;
    return succession.is_unrivalled(reading, true, kLimits, kStart + after);
  }

  Succession succession;
};

TEST_F(SlotSuccession, NoGraceIsNeededIfTheFormerOwnerNamesTheNewOne) {
  EXPECT_TRUE(new_owner_renews(1s, kOld));
}

TEST_F(SlotSuccession, OtherwiseTheGraceMustPass) {
  EXPECT_FALSE(new_owner_renews(1s, {}));
  EXPECT_FALSE(new_owner_renews(12s, {}));
  EXPECT_TRUE(new_owner_renews(13s, {}));
}

TEST_F(SlotSuccession, ALongGapMayHideAThirdOwner) {
  EXPECT_FALSE(new_owner_renews(31s, kOld));
}

TEST_F(SlotSuccession, ANewEpochAloneNeedsNoSettlingIfItIsSeenInTime) {
  Reading reading = owner(kOld, 2, kStart + 5s);
  EXPECT_TRUE(succession.has_kept_slot(reading, kLimits, kStart + 5s));
  EXPECT_FALSE(succession.has_kept_slot(reading, kLimits, kStart + 9s));
  ++reading.lost;
  EXPECT_FALSE(succession.has_kept_slot(reading, kLimits, kStart + 5s)) << "it has also migrated a key";
}

TEST(Evictions, AResetCountIsHarmlessOnlyOnANodeThatNeverEvicts) {
  Verification found;
  found.reading.mark.lost = 5;
  EXPECT_FALSE(found.may_have_lost_keys());
  found.eviction = Eviction::counted;
  EXPECT_TRUE(found.may_have_lost_keys());
}

TEST(Evictions, TheReceiptOfAnotherDatabaseProvesNothing) {
  Verification found;
  found.eviction = Eviction::watched;
  found.receipted_spaces = {1};
  EXPECT_TRUE(found.may_have_lost_keys());
  found.receipt.space = 1;
  EXPECT_FALSE(found.may_have_lost_keys());
}

}  // namespace
}  // namespace redlock::core::test
