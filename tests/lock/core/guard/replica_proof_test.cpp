// When a master's grants count: the proof that a replica still follows it (rule S18), and its exemptions.
#include "lock/core/guard/replica_proof.h"

#include <gtest/gtest.h>

#include "tests/lock/core/shorthand.h"

namespace redlock::core::test {
namespace {

using namespace std::chrono_literals;

class ReplicaProofTest : public testing::Test {
 protected:
  using enum ReplicaProof::Verdict;

  // A master with two replicas, whose reply takes a millisecond.
  static Reading shown(Micros sent, std::int64_t offset, std::int64_t acknowledged) {
    Reading reading;
    reading.sent = at(sent);
    reading.received = at(sent + 1ms);
    reading.master = true;
    reading.history = {2, 1};
    reading.replication = {true, 2, 2, 2, acknowledged, offset};
    return reading;
  }
  static Reading without_lines(Micros sent) {
    Reading reading = shown(sent, 500, 0);
    reading.replication.listed = reading.replication.online = 0;
    return reading;
  }
  static Reading syncing(Micros sent, std::uint32_t lag, std::int64_t acknowledged = 0) {
    Reading reading = shown(sent, 100000 + sent.count(), acknowledged);
    reading.replication.lag = lag;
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

  ReplicaProof proof{12s, true};
};

TEST_F(ReplicaProofTest, AGrantWaitsUntilAReplicaHasPassedAnOffset) {
  proof.add(shown(0s, 100, 100));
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

TEST_F(ReplicaProofTest, LastsTwoSecondsLessThanTheGraceWithinLimits) {
  EXPECT_EQ(ReplicaProof::max_age(0s), 6s);
  EXPECT_EQ(ReplicaProof::max_age(9s), 7s);
  EXPECT_EQ(ReplicaProof::max_age(60s), 10s) << "another client's grace may be the default";
}

TEST_F(ReplicaProofTest, ABusyClientKeepsItWithReplicasThreeSecondsAway) {
  for (std::int64_t ms = 0; ms < 120000; ++ms) {
    const std::int64_t acknowledged = std::max<std::int64_t>(ms / 1000 * 1000 - 3000, 1);
    const auto verdict = verdict_with(shown(Millis{ms}, ms + 1, acknowledged), true);
    if (ms < 4000) continue;
    ASSERT_EQ(verdict, accepted) << ms;
    ASSERT_FALSE(proof.is_due(at(Millis{ms}))) << ms;
  }
}

TEST_F(ReplicaProofTest, EndsWithTheConnection) {
  prove(0s);
  proof.disconnected();
  EXPECT_EQ(verdict_with(shown(1s, 200, 200)), awaited);
}

TEST_F(ReplicaProofTest, EndsWithTheReplicationId) {
  prove(0s);
  const auto earlier = grant_with(shown(20s, 300, 200));
  Reading promoted = shown(21s, 900, 900);
  promoted.history = {2, 2};
  EXPECT_EQ(verdict_with(promoted), awaited);
  EXPECT_EQ(proof.judge(earlier), rejected);
}

TEST_F(ReplicaProofTest, AServerThatBecomesAReplicaIsNotExempt) {
  const auto grant = grant_with(shown(0s, 100, 100));
  Reading demoted = shown(1s, 100, 100);
  demoted.master = false;
  demoted.replication = {};
  proof.add(demoted);
  EXPECT_EQ(proof.judge(grant), rejected);
}

TEST_F(ReplicaProofTest, EndsWhenOurClockHasStoodStill) {
  prove(0s);
  const auto earlier = grant_with(shown(1s, 300, 200));
  proof.clock_stopped(at(2s));
  EXPECT_EQ(proof.judge(earlier), rejected);
  proof.add(shown(1500ms, 300, 300));  // it was on its way meanwhile
  EXPECT_EQ(verdict_with(shown(3s, 400, 400)), awaited);
  EXPECT_EQ(verdict_with(shown(4s, 500, 500)), accepted);
}

TEST_F(ReplicaProofTest, AHandOverNeedsTheProofOfANewLeaseOnItsOwnHistory) {
  EXPECT_FALSE(proof.proof_of_hand_over(shown(0s, 100, 100)).is_given());
  prove(0s);
  EXPECT_TRUE(proof.proof_of_hand_over(shown(4s, 300, 300)).is_given());
  EXPECT_FALSE(proof.proof_of_hand_over(shown(6s, 300, 300)).is_given());
  Reading other = shown(4s, 300, 300);
  other.history = {2, 2};
  EXPECT_FALSE(proof.proof_of_hand_over(other).is_given());
}

// ---- exemptions

TEST_F(ReplicaProofTest, IsNotNeededWithoutAMinimumWithWitnessesOrIfItIsOff) {
  Reading plain = shown(0s, 100, 100);
  plain.replication = {};
  EXPECT_EQ(verdict_with(plain), accepted);
  EXPECT_FALSE(proof.is_due(at(1s)));

  Reading slot = shown(1s, 100, 100);
  slot.ownership = Ownership{};
  EXPECT_EQ(verdict_with(slot), accepted);
  slot.ownership->is_alone = true;
  EXPECT_EQ(verdict_with(slot), awaited);

  proof = ReplicaProof(12s, false);
  EXPECT_EQ(verdict_with(shown(2s, 100, 100)), accepted);
  EXPECT_FALSE(proof.is_due(at(2s)));
}

TEST_F(ReplicaProofTest, ADeniedWaitExemptsForAMinute) {
  const auto grant = grant_with(shown(0s, 100, 100));
  proof.wait_denied(at(0s));
  EXPECT_EQ(proof.judge(grant), accepted);
  EXPECT_EQ(verdict_with(shown(59s, 100, 100)), accepted);
  EXPECT_FALSE(proof.is_due(at(59s)));
  EXPECT_TRUE(proof.is_due(at(60s)));
  EXPECT_EQ(verdict_with(shown(60s, 100, 100)), awaited);
}

TEST_F(ReplicaProofTest, HiddenOffsetsExemptOnlyAfterAnotherRoundTripForEachGrant) {
  for (const Micros begin : {0s, 1s}) {
    const auto grant = grant_with(without_lines(begin));
    EXPECT_EQ(proof.judge(grant), awaited);
    Reading pipelined = without_lines(begin);
    pipelined.received = at(begin + 2ms);
    proof.add(pipelined);
    EXPECT_EQ(proof.judge(grant), awaited);
    EXPECT_EQ(proof.prompt(true, at(begin)), Prompt::none);
    proof.add(without_lines(begin + 3ms));
    EXPECT_EQ(proof.judge(grant), accepted);
  }
}

TEST_F(ReplicaProofTest, AResumedMasterThatHasNoticedItsReplicasLeaveIsNotExempt) {
  const auto grant = grant_with(without_lines(0s));
  Reading alone = without_lines(2ms);
  alone.replication.good = 0;
  proof.add(alone);
  EXPECT_EQ(proof.judge(grant), awaited);
}

TEST_F(ReplicaProofTest, AServerThatHasListedReplicasDoesNotHideThem) {
  prove(0s);
  const auto grant = grant_with(without_lines(45s));
  proof.add(without_lines(46s));
  EXPECT_EQ(proof.judge(grant), awaited);
}

TEST_F(ReplicaProofTest, ReplicasThatAreAllLoadingMustBeHeardAfterAReply) {
  const auto grant = grant_with(syncing(0s, 0), true);
  EXPECT_EQ(proof.prompt(false, at(2ms)), Prompt::after_write)
      << "they may only have nothing to acknowledge yet";
  proof.add(syncing(1250ms, 0));
  EXPECT_EQ(proof.judge(grant), awaited) << "the lag is rounded";
  proof.add(syncing(1252ms, 0));
  EXPECT_EQ(proof.judge(grant), accepted);
}

TEST_F(ReplicaProofTest, ALoadingReplicaThatHasLeftDuringAHangProvesNothing) {
  const auto grant = grant_with(syncing(0s, 0));
  for (std::uint32_t seconds = 0; seconds < 10; ++seconds) {
    proof.add(syncing(std::chrono::seconds(seconds) + 999ms, seconds));
    EXPECT_EQ(proof.judge(grant), awaited);
  }
}

TEST_F(ReplicaProofTest, TheLagCountsAfterAFullSyncUntilAReplicaHasCaughtUp) {
  for (Micros now = 0s; now < 3s; now += 1s) proof.add(syncing(now, 0));
  for (Micros now = 3s; now < 30s; now += 1s) EXPECT_EQ(verdict_with(syncing(now, 0, 7)), accepted);
  const std::int64_t caught_up = *syncing(30s, 0).replication.offset;
  for (Micros now = 30s; now < 45s; now += 1s) proof.add(syncing(now, 0, caught_up));
  EXPECT_EQ(verdict_with(syncing(45s, 0, caught_up)), awaited);
}

TEST_F(ReplicaProofTest, TheWinnerOfATieGetsNoExemption) {  // S19
  proof = ReplicaProof(12s, false);
  proof.named(Naming::tie);
  const auto grant = grant_with(without_lines(0s));
  proof.wait_denied(at(0s));
  proof.add(without_lines(1s));
  EXPECT_EQ(proof.judge(grant), awaited);
  EXPECT_EQ(proof.prompt(true, at(1s)), std::nullopt);
  proof.add(shown(2s, 600, 600));
  EXPECT_EQ(proof.judge(grant), accepted);
}

}  // namespace
}  // namespace redlock::core::test
