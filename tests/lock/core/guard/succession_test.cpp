// When no other server can vote in a node's place (S12, C6), and when a slot's owner keeps voting under a new
// epoch (C7).
#include "lock/core/guard/succession.h"

#include "tests/lock/core/shorthand.h"

namespace redlock::core::test {
namespace {

using namespace std::chrono_literals;

class SuccessionTest : public testing::Test {
 protected:
  static constexpr Succession::Limits kLimits{30s, 12s, 10s};
  static constexpr ServerId kOld{1, 1};
  static constexpr ServerId kNew{2, 2};

  static Reading settling(ServerId server, bool was_replica = false) {
    Reading reading;
    reading.history = reading.mark.server = server;
    reading.was_replica = was_replica;
    reading.settling = true;
    return reading;
  }
  bool renews(const Reading& reading, Micros after) {
    return succession.is_unrivalled(reading, true, kLimits, kStart + after);
  }

  Succession succession;
};

TEST_F(SuccessionTest, ANodeThatHasNeverVotedRenewsNothing) {
  for (const Micros after : {0s, 60s}) EXPECT_FALSE(renews(settling(kOld), after));
}

TEST_F(SuccessionTest, TheGraceBeginsWithTheFirstProof) {  // S18
  succession.voted(settling(kOld));
  const Reading promoted = settling(kNew, true);
  EXPECT_FALSE(succession.is_unrivalled(promoted, false, kLimits, kStart));
  EXPECT_FALSE(renews(promoted, 20s));
  EXPECT_TRUE(renews(promoted, 32s));
}

TEST_F(SuccessionTest, AVisitToAMasterWithoutAProofDoesNotSpareItTheGrace) {  // S18
  succession.voted(settling(kNew, true));
  succession.voted(settling(kOld), false);
  EXPECT_FALSE(renews(settling(kOld), 0s));
  EXPECT_TRUE(renews(settling(kOld), 12s));
}

TEST_F(SuccessionTest, ARecordRulesOutThatAServerHasRestartedAlone) {  // S18
  succession.voted(settling(kOld));
  Reading restarted = settling(kNew, true);
  restarted.from_snapshot = true;
  restarted.replication.record = ReplicaRecord{1, kOld, kOld, 1};
  EXPECT_FALSE(renews(restarted, 0s));
}

TEST_F(SuccessionTest, SettlingLongerThanAnyLeaseShowsAPromotion) {
  succession.voted(settling(kOld));
  Reading reading = settling(kNew);
  reading.settling_left = 30303ms;
  EXPECT_FALSE(renews(reading, 0s));
  reading.settling_left = 30302ms;
  EXPECT_TRUE(renews(reading, 0s));
}

TEST_F(SuccessionTest, APromotionWithoutARestartNeedsTheGrace) {
  succession.voted(settling(kOld));
  Reading promoted = settling(kOld, true);
  promoted.history = kNew;
  promoted.from_snapshot = true;  // its master was unreachable
  EXPECT_FALSE(renews(promoted, 0s));
}

TEST_F(SuccessionTest, RestartsFromASnapshotNeedTheGraceOnlyWithReplicas) {  // L7
  Reading restarted = settling(kNew, true);
  restarted.from_snapshot = true;
  for (const int replicas : {1, 0}) {
    Reading former = settling(kOld);
    former.replicas = static_cast<std::uint16_t>(replicas);
    succession.voted(former);
    EXPECT_EQ(renews(restarted, 0s), replicas == 0);
  }
  restarted.replicas = 1;
  EXPECT_FALSE(renews(restarted, 1s)) << "it may have refused writes until now";
  restarted.replicas = 0;
  succession.voted(restarted);
  EXPECT_TRUE(renews(settling({3, 3}), 2s)) << "nor does the next restart need it";
}

TEST_F(SuccessionTest, TheGraceEndsWhenTheServerThatVotedHasBecomeAReplica) {
  succession.voted(settling(kOld));
  Reading promoted = settling(kNew, true);
  promoted.demoted = {3, 3};
  EXPECT_FALSE(renews(promoted, 0s)) << "a master in between says nothing about the first";
  promoted.demoted = kOld;
  EXPECT_TRUE(renews(promoted, 0s));
}

TEST_F(SuccessionTest, ARestartThatKeepsTheHistoryIsAnotherServer) {
  succession.voted(settling(kOld, true));
  Reading restarted = settling(kNew);
  restarted.history = kOld;
  EXPECT_FALSE(renews(restarted, 0s));
}

TEST_F(SuccessionTest, TheGraceStartsAgainWhenAnotherServerAnswersInBetween) {
  for (const ServerId other : {kOld, ServerId{3, 3}}) {
    succession = {};
    succession.voted(settling(kOld));
    EXPECT_FALSE(renews(settling(kNew, true), 0s));
    EXPECT_EQ(renews(settling(other, true), 5s), other == kOld);
    EXPECT_FALSE(renews(settling(kNew, true), 12s));
    EXPECT_FALSE(renews(settling(kNew, true), 24s - 1us));
    EXPECT_TRUE(renews(settling(kNew, true), 24s));
    EXPECT_FALSE(renews(settling(kOld), 24s)) << "now the old server is the newcomer";
  }
}

class SlotSuccession : public SuccessionTest {
 protected:
  SlotSuccession() { succession.voted(owner(kOld, 1, kStart)); }
  static Reading owner(ServerId member, std::int64_t epoch, Instant named) {
    Reading reading;
    reading.history = reading.mark.server = member;
    reading.mark.lost = with_epoch(0, 1);
    reading.lost = with_epoch(0, epoch);
    reading.ownership = {named, named - 1s, epoch, member};
    return reading;
  }
  bool new_owner_renews(Micros after, ServerId ceded_by) {
    Reading reading = owner(kNew, 2, kStart + after);
    reading.ownership.value().ceded_by = ceded_by;
    return succession.is_unrivalled(reading, true, kLimits, kStart + after);
  }
};

TEST_F(SlotSuccession, NoGraceIsNeededIfTheFormerOwnerNamesTheNewOne) {
  EXPECT_TRUE(new_owner_renews(1s, kOld));
}

TEST_F(SlotSuccession, OtherwiseTheGraceMustPass) {
  EXPECT_FALSE(new_owner_renews(1s, {}));
  EXPECT_FALSE(new_owner_renews(13s - 1us, {}));
  EXPECT_TRUE(new_owner_renews(13s, {}));
}

TEST_F(SlotSuccession, ALongGapMayHideAThirdOwner) {
  const Succession before = succession;
  EXPECT_TRUE(new_owner_renews(30s, kOld));
  succession = before;
  EXPECT_FALSE(new_owner_renews(30s + 1us, kOld));
}

TEST_F(SlotSuccession, ANewEpochAloneNeedsNoSettlingIfItIsSeenInTime) {
  const Reading reading = owner(kOld, 2, kStart + 5s);
  EXPECT_TRUE(succession.has_kept_slot(reading, kLimits, kStart + 8s));
  EXPECT_FALSE(succession.has_kept_slot(reading, kLimits, kStart + 8s + 1us));
  EXPECT_TRUE(succession.has_kept_slot(reading, {6s, 12s, 10s}, kStart + 6s));
  EXPECT_FALSE(succession.has_kept_slot(reading, {6s, 12s, 10s}, kStart + 6s + 1us));
}

TEST_F(SlotSuccession, AnyOtherChangeNeedsSettling) {
  const std::vector<void (*)(Reading&)> changes = {
      [](Reading& reading) { ++reading.lost; },
      [](Reading& reading) { reading.mark.server = kNew; },
      [](Reading& reading) { reading.history = kNew; },
      [](Reading& reading) { reading.mark.lost = with_epoch(0, 0); },
      [](Reading& reading) { reading.ownership.reset(); },
  };
  for (const auto& change : changes) {
    Reading reading = owner(kOld, 2, kStart);
    change(reading);
    EXPECT_FALSE(succession.has_kept_slot(reading, kLimits, kStart)) << &change - changes.data();
  }
}

TEST_F(SlotSuccession, ANewOwnerNeverRenewsWhileAFormerOneMayHaveAMajority) {
  for (const Micros after : {1s, 20s}) {
    Reading reading = owner(kNew, 2, kStart + after);
    reading.ownership.value().ceded_by = kOld;
    EXPECT_FALSE(succession.is_unrivalled(reading, false, kLimits, kStart + after));
  }
  EXPECT_TRUE(succession.is_unrivalled(owner(kOld, 1, kStart), false, kLimits, kStart))
      << "it has no predecessor";
}

TEST_F(SlotSuccession, TheMastersMustStillNameTheNewOwnerLateInTheGrace) {
  EXPECT_FALSE(new_owner_renews(1s, {}));
  EXPECT_FALSE(renews(owner(kNew, 2, kStart + 11s - 1us), 13s));
  EXPECT_TRUE(renews(owner(kNew, 2, kStart + 11s), 13s));
  EXPECT_TRUE(new_owner_renews(14s, {})) << "the grace is needed only once";
}

TEST_F(SlotSuccession, TheSameMemberUnderANewEpochNeedsTheGraceOnlyAfterALongGap) {
  const Succession before = succession;
  EXPECT_TRUE(renews(owner(kOld, 2, kStart + 30s), 30s));
  succession = before;
  EXPECT_FALSE(renews(owner(kOld, 2, kStart + 31s), 31s));
}

TEST_F(SlotSuccession, AnOwnerThatSettlesMustFinishEvenIfItHasKeptTheSlot) {
  const Reading reading = owner(kOld, 2, kStart);
  EXPECT_TRUE(renews(reading, 0s));
  EXPECT_TRUE(succession.has_kept_slot(reading, kLimits, kStart));
  Reading settles = owner(kOld, 1, kStart);
  settles.settling = true;
  EXPECT_TRUE(renews(settles, 0s));
  EXPECT_FALSE(succession.has_kept_slot(reading, kLimits, kStart));
}

TEST_F(SlotSuccession, OwnersThatRestartedFromSnapshotsNeedTheGraceEvenWithoutReplicas) {  // C6
  Reading former = owner(kOld, 1, kStart);
  Reading successor = owner(kNew, 2, kStart + 1s);
  former.from_snapshot = successor.from_snapshot = true;
  succession.voted(former);
  EXPECT_FALSE(renews(successor, 1s));
}

TEST_F(SlotSuccession, ARedirectionMakesANewEpochNeedSettlingOnlyIfKeysHaveMoved) {  // C7, C8
  for (const int calls : {0, 1}) {
    Reading migrating = owner(kOld, 1, kStart + 1s);
    migrating.lost += calls;
    succession.redirected(kOld, migrating, true);
    // The count matches the mark again, as it does after CONFIG RESETSTAT.
    EXPECT_EQ(succession.has_kept_slot(owner(kOld, 2, kStart + 2s), kLimits, kStart + 2s), calls == 0);
  }
}

TEST_F(SlotSuccession, OnlyANegativeCountIsTooUncertainToShowAMigration) {  // C8
  for (const int count : {-1, 0}) {
    Reading reading = owner(kOld, 1, kStart);
    reading.lost = count;
    succession.voted(reading);
    reading.lost = 1;
    succession.redirected(kOld, reading, true);
    EXPECT_EQ(succession.closed_until(kLimits).has_value(), count == 0);
  }
}

class OneShardSuccession : public SlotSuccession {  // C9
 protected:
  static Reading alone(std::int64_t epoch) {
    Reading reading = owner(kOld, epoch, kStart);
    reading.ownership.value().is_alone = true;
    return reading;
  }
};

TEST_F(OneShardSuccession, ANewEpochNeedsSettlingIfEitherOwnerHadNoWitness) {
  EXPECT_FALSE(succession.has_kept_slot(alone(2), kLimits, kStart));
  succession.voted(alone(1));
  EXPECT_FALSE(succession.has_kept_slot(owner(kOld, 2, kStart), kLimits, kStart));
}

TEST_F(OneShardSuccession, AnyOtherServerOrHistoryNeedsTheGrace) {
  Reading restarted = alone(2), promoted = alone(2);
  restarted.mark.server = promoted.history = kNew;
  EXPECT_FALSE(renews(restarted, 0s));
  EXPECT_FALSE(renews(promoted, 0s));
  EXPECT_TRUE(renews(alone(2), 0s));
}

TEST_F(OneShardSuccession, AMigratingSlotRenewsNothing) {
  Reading migrating = alone(1);
  ++migrating.lost;
  succession.redirected(kOld, migrating, true);
  EXPECT_FALSE(succession.closed_until(kLimits));
}

}  // namespace
}  // namespace redlock::core::test
