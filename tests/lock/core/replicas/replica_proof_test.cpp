// When a master's grants count: the proof that enough old links still follow it (rule S18).
#include "lock/core/guard/replica_proof.h"

#include "tests/lock/core/replicas/master.h"

namespace redlock::core::test {
namespace {

using namespace std::chrono_literals;

class ReplicaProofTest : public testing::Test {
 protected:
  using enum ReplicaProof::Verdict;

  void SetUp() override { connect(); }
  void connect(Naming naming = Naming::confirmed) {
    Verification found{shown(0s, 100, 0), kMasterId};
    found.naming = naming;
    proof.verified(found);
  }
  // The second of two replicas acknowledges nothing.
  [[nodiscard]] Reading shown(Micros sent, std::int64_t offset, std::int64_t acknowledged) const {
    Reading reading = master(sent, offset, {acknowledged, 0});
    reading.replication.syncs = syncs;
    reading.settling = settles_at > 0ms;
    reading.settles_at = settles_at;
    return reading;
  }
  void prove(Micros followed) {
    proof.add(shown(followed, 100, 100));
    proof.add(shown(followed + 1ms, 200, 200));
  }
  ReplicaProof::Grant grant_with(const Reading& check, bool starts_lease = false) {
    proof.add(check);
    return proof.grant(starts_lease);
  }
  ReplicaProof::Verdict verdict_with(const Reading& check, bool starts_lease = false) {
    return proof.judge(grant_with(check, starts_lease));
  }

  std::int64_t syncs = 10;
  Millis settles_at{0};
  ReplicaProof proof{30s, 12s, true};
};

TEST_F(ReplicaProofTest, AGrantWaitsUntilAReplicaHasPassedAnOffset) {
  const auto grant = grant_with(shown(1ms, 150, 100));
  EXPECT_EQ(proof.judge(grant), awaited) << "an equal offset may be arbitrarily old";
  proof.add(shown(3ms, 150, 101));
  EXPECT_EQ(proof.judge(grant), accepted);
}

TEST_F(ReplicaProofTest, CountsFromWhenTheSampleWasSent) {
  Reading delayed = shown(0s, 100, 100);
  delayed.received = at(40s);
  proof.add(delayed);
  EXPECT_EQ(verdict_with(shown(40s, 300, 200)), awaited);
}

TEST_F(ReplicaProofTest, CoversExtensionsForTenSecondsAndNewLeasesForFive) {
  prove(0s);
  EXPECT_EQ(verdict_with(shown(4999ms, 200, 200), true), accepted);
  EXPECT_EQ(verdict_with(shown(5s, 200, 200), true), awaited);
  EXPECT_EQ(verdict_with(shown(9999ms, 200, 200)), accepted);
  EXPECT_EQ(verdict_with(shown(10s, 200, 200)), awaited);
}

TEST_F(ReplicaProofTest, IsDueIfItWouldExpireBeforeTheVotesArrive) {
  prove(0s);
  Reading distant = shown(4s, 200, 200);
  distant.received = at(4100ms);
  proof.add(distant);
  EXPECT_FALSE(proof.is_due(at(4700ms)));
  EXPECT_TRUE(proof.is_due(at(4950ms)));
}

TEST_F(ReplicaProofTest, LastsTwoSecondsLessThanTheGraceWithinLimits) {
  EXPECT_EQ(ReplicaProof::max_age(0s), 6s);
  EXPECT_EQ(ReplicaProof::max_age(9s), 7s);
  EXPECT_EQ(ReplicaProof::max_age(60s), 10s) << "another client's grace may be the default";
}

TEST_F(ReplicaProofTest, ABusyClientKeepsItWithReplicasThreeSecondsAway) {
  for (std::int64_t ms = 0; ms < 120000; ++ms) {
    const std::int64_t acknowledged = std::max<std::int64_t>(ms / 1000 * 1000 - 3000, 1);
    const auto verdict = verdict_with(shown(Millis{ms}, ms + 101, acknowledged + 100), true);
    if (ms < 4000) continue;
    ASSERT_EQ(verdict, accepted) << ms;
    ASSERT_FALSE(proof.is_due(at(Millis{ms}))) << ms;
  }
}

TEST_F(ReplicaProofTest, AMasterWhoseReplicasHaveLeftIsRefusedOnceTheProofEnds) {
  prove(0s);
  EXPECT_EQ(verdict_with(without_links(shown(9s, 200, 200), 2)), accepted);
  EXPECT_EQ(verdict_with(without_links(shown(10s, 200, 200), 2)), rejected);
  EXPECT_EQ(proof.objection().cause, Cause::misconfigured);
  EXPECT_TRUE(proof.report().is_refused);
  EXPECT_FALSE(proof.is_due(at(10s))) << "WAIT would only block the connection";
}

// Otherwise a replica could return to the former master just before the end, and both would vote.
TEST_F(ReplicaProofTest, NoProofOutlastsTheBeginningOrEndOfAQuarantine) {
  for (const Millis next : {42000ms, 50000ms, 0ms}) {
    prove(0s);
    const auto grant = grant_with(shown(2ms, 200, 200));
    ASSERT_EQ(proof.judge(grant), accepted);
    settles_at = next;
    EXPECT_EQ(verdict_with(shown(3ms, 100, 300)), awaited);
    EXPECT_EQ(proof.judge(grant), rejected);
  }
}

TEST_F(ReplicaProofTest, AnotherHistoryOrRoleRejectsTheGrant) {
  std::vector<Reading> later(2, shown(1s, 200, 200));
  later[0].history = {2, 2};
  later[1].master = false;
  for (const Reading& reading : later) {
    const auto grant = grant_with(shown(0s, 100, 100));
    proof.add(reading);
    EXPECT_EQ(proof.judge(grant), rejected);
  }
}

TEST_F(ReplicaProofTest, AStoppedClockVoidsEarlierSamplesAndGrants) {
  prove(0s);
  const auto grant = proof.grant(false);
  proof.clock_stopped(at(1s));
  EXPECT_EQ(proof.judge(grant), rejected);
  proof.add(shown(900ms, 200, 200));
  EXPECT_EQ(verdict_with(shown(1100ms, 300, 300)), awaited);
}

TEST_F(ReplicaProofTest, NewLinksAreRecordedOnlyAfterAProofThatTheyPrecede) {
  prove(0s);
  syncs = 11;
  proof.add(shown(1s, 300, 300));
  EXPECT_EQ(proof.report().change, std::nullopt);
  proof.add(shown(2s, 400, 400));
  const auto change = proof.report().change;
  ASSERT_TRUE(change);
  EXPECT_FALSE(change->needs_quarantine());
  EXPECT_EQ(change->next, (ReplicaRecord{2, kMasterId, kHistory, 11}));
}

TEST_F(ReplicaProofTest, NewLinksProveNothing) {
  syncs = 12;
  prove(0s);
  EXPECT_EQ(proof.judge(proof.grant(false)), awaited);
  EXPECT_EQ(proof.report().change, std::nullopt);
  EXPECT_TRUE(proof.is_urgent());
  EXPECT_TRUE(proof.prompt(false, at(1s)).value().reads_ages);
}

TEST_F(ReplicaProofTest, AfterAResetOfTheCountOldLinksRenewTheRecord) {
  prove(0s);
  syncs = 0;
  EXPECT_EQ(verdict_with(shown(1s, 300, 300)), awaited);
  Reading aged = shown(2s, 400, 400);
  aged.replication.ages = {60s, 60s};
  EXPECT_EQ(verdict_with(aged), accepted);
  EXPECT_EQ(proof.report().change.value().next, (ReplicaRecord{2, kMasterId, kHistory, 0}));
}

TEST_F(ReplicaProofTest, AHandOverNeedsAProofOfItsOwnTerm) {
  const auto accepts = [&](Reading check) {
    check.replication = {.links = check.replication.links};
    return proof.proof_of_hand_over(check).is_given();
  };
  EXPECT_FALSE(accepts(shown(0s, 100, 100)));
  prove(0s);
  EXPECT_TRUE(accepts(shown(4s, 300, 300)));
  EXPECT_FALSE(accepts(shown(6s, 300, 300)));
  EXPECT_FALSE(accepts(without_links(shown(6s, 300, 300), 2))) << "the message has no record";
  EXPECT_FALSE(accepts(master(1s, 300, {1, 2, 3})));
  settles_at = 42s;
  prove(0s);
  settles_at = 0s;
  EXPECT_FALSE(accepts(shown(1s, 300, 300)));
}

TEST_F(ReplicaProofTest, ADeniedWaitExemptsNobodyAndIsTriedAgainAfterAMinute) {
  proof.wait_denied(at(0s));
  EXPECT_EQ(verdict_with(shown(1s, 200, 100)), awaited);
  EXPECT_FALSE(proof.prompt(true, at(1010ms)));
  EXPECT_EQ(proof.prompt(true, at(1100ms)).value().kind, Prompt::Kind::sample);
  EXPECT_EQ(proof.prompt(true, at(60s)).value().kind, Prompt::Kind::without_write);
}

TEST_F(ReplicaProofTest, OnlyTheParameterAndTheWitnessesOfAClusterExempt) {
  Reading slot = shown(0s, 100, 0);
  slot.ownership = Ownership{};
  EXPECT_EQ(verdict_with(slot), accepted);
  slot.ownership->is_alone = true;
  EXPECT_EQ(verdict_with(slot), awaited);

  proof = {30s, 12s, false};
  connect();
  EXPECT_TRUE(proof.proof_of_latest(true).is_given());
  connect(Naming::tie);  // S19
  EXPECT_FALSE(proof.proof_of_latest(true).is_given());
}

}  // namespace
}  // namespace redlock::core::test
