// Which links are old, and how the replica record must change (rule S18).
#include "lock/core/guard/replica_group.h"

#include "tests/lock/core/replicas/master.h"
#include "tests/support/mentions.h"

namespace redlock::core::test {
namespace {

using namespace std::chrono_literals;

class ReplicaGroupTest : public testing::Test {
 protected:
  using State = ReplicaGroup::State;
  using Reason = RecordChange::Reason;

  [[nodiscard]] ReplicaGroup group() const { return {reading, server, {53s}}; }
  [[nodiscard]] RecordChange change(Reason reason, int replicas, std::int64_t syncs) const {
    return {reason, shown.record,
            ReplicaRecord{static_cast<std::uint16_t>(replicas), server, reading.history, syncs}};
  }
  void promote() {
    server = {1, 2};
    reading.history = {2, 2};
    shown.inherited = kHistory;
    shown.syncs = 0;
  }

  ServerId server = kMasterId;
  Reading reading = master(0s, 900, {300, 500});
  Replication& shown = reading.replication;
};

TEST_F(ReplicaGroupTest, TheMasterAndTheReplicasThatItNeedsAreAMajority) {
  for (int replicas = 1; replicas < 9; ++replicas) {
    const int needed = required_replicas(replicas);
    EXPECT_GT(2 * (needed + 1), replicas + 1);
    EXPECT_LE(2 * needed, replicas + 1);
  }
}

TEST_F(ReplicaGroupTest, TheSlowestOfTheNeededLinksConfirmsTheOffset) {
  EXPECT_EQ(group().confirmed_offset(), 500);
  reading = master(0s, 900, {300, 800, 100, 500});
  EXPECT_EQ(group().confirmed_offset(), 500);
  shown.links[1].is_online = false;
  EXPECT_EQ(group().confirmed_offset(), 300);
  EXPECT_EQ(group().change(), std::nullopt);
}

TEST_F(ReplicaGroupTest, AMasterWithoutReplicasNeedsOneOnlyWithAMinimum) {
  reading = master(0s, 900, {});
  shown.record.reset();
  EXPECT_EQ(group().state(), State::alone);
  shown.has_minimum = true;
  EXPECT_TRUE(group().is_refused());
  EXPECT_EQ(group().change(), std::nullopt);
}

TEST_F(ReplicaGroupTest, TheGroupGrowsWithoutAQuarantineButItsNewLinksAreNotOld) {
  shown.record->replicas = 1;
  shown.syncs = 11;
  EXPECT_EQ(group().change(), change(Reason::update, 2, 10));
  shown.record.reset();
  EXPECT_EQ(group().change(), change(Reason::update, 2, 11));
}

TEST_F(ReplicaGroupTest, DeadLinksAndBackupsDoNotEnlargeTheGroup) {
  shown.links.push_back({500, true, false});
  shown.links.push_back({0, false, true});
  EXPECT_EQ(group().size(), 2);
}

TEST_F(ReplicaGroupTest, TheGroupNeverShrinks) {
  reading = without_links(master(0s, 900, {1, 2, 3}), 2);
  EXPECT_TRUE(group().is_refused());
  EXPECT_EQ(group().change(), std::nullopt);
  EXPECT_TRUE(
      redlock::test::mentions(group().describe(), {"1 of 3 replicas", "start a replica", "--old-is-off"}));
}

TEST_F(ReplicaGroupTest, TheLastLinksAreTheNewOnes) {
  shown.syncs = 11;
  EXPECT_EQ(group().state(), State::recorded);
  EXPECT_EQ(group().confirmed_offset(), 300);
  for (const std::int64_t syncs : {12, 9}) {
    shown.syncs = syncs;
    EXPECT_EQ(group().state(), State::doubted);
    EXPECT_EQ(group().confirmed_offset(), 0);
    EXPECT_EQ(group().change(), std::nullopt);
  }
}

TEST_F(ReplicaGroupTest, AgesDecideWhatTheCountLeavesInDoubt) {
  shown.syncs = 15;
  shown.ages = {54s, 3s};
  EXPECT_EQ(group().state(), State::recorded);
  EXPECT_EQ(group().confirmed_offset(), 300);
  shown.ages = {53s, 3s};
  EXPECT_EQ(group().change(), change(Reason::new_links, 2, 15));
  shown.ages = {54s, 3s, 2s};
  EXPECT_EQ(group().state(), State::broken) << "INFO has omitted a link, which may be the old one";
  shown.ages->clear();
  EXPECT_EQ(group().change(), change(Reason::unknown_ages, 2, 15));
}

TEST_F(ReplicaGroupTest, AnOldLinkThatHangsDoesNotBlockOneThatWorks) {
  shown.syncs = 11;
  shown.links[0].is_recent = false;
  EXPECT_EQ(group().state(), State::doubted);
  shown.ages = {90s, 90s};  // the new link was that of a backup
  EXPECT_EQ(group().confirmed_offset(), 500);
  shown.ages = {90s, 3s};
  EXPECT_EQ(group().change(), change(Reason::new_links, 2, 11));
  shown.links[1].is_recent = false;  // the master itself has hung
  EXPECT_EQ(group().change(), std::nullopt);
}

TEST_F(ReplicaGroupTest, ANewMasterSettlesAndKeepsTheSize) {
  reading = without_links(reading, 2);
  promote();
  EXPECT_EQ(group().change(), change(Reason::new_master, 2, 0));
  server = kMasterId;
  EXPECT_EQ(group().change(), change(Reason::new_master, 2, 0));
}

TEST_F(ReplicaGroupTest, OnlyThePromotedOnlyReplicaIsAnHeir) {
  reading = without_links(master(0s, 900, {1}), 1);
  promote();
  EXPECT_EQ(group().change(), (RecordChange{Reason::new_master, shown.record, std::nullopt}));
  server = kMasterId;  // it was a replica for a moment
  EXPECT_EQ(group().change(), change(Reason::new_master, 1, 0));
  promote();
  shown.inherited = {};  // the former master has restarted
  EXPECT_EQ(group().change(), change(Reason::new_master, 1, 0));
}

TEST_F(ReplicaGroupTest, AServerThatHidesAnythingIsRefused) {
  std::vector<Reading> hidden(3, reading);
  hidden[0].replication.links.pop_back();
  hidden[1].replication.offset.reset();
  hidden[2].replication.syncs.reset();
  for (const Reading& one : hidden) {
    reading = one;
    EXPECT_TRUE(group().is_refused());
    EXPECT_EQ(group().confirmed_offset(), 0);
    EXPECT_TRUE(redlock::test::mentions(group().describe(), {"replica_proof=off"}));
  }
}

TEST_F(ReplicaGroupTest, ACorruptRecordIsLeftToTheOperator) {
  shown.record.reset();
  shown.is_record_corrupt = true;
  EXPECT_TRUE(group().is_refused());
  EXPECT_EQ(group().change(), std::nullopt);
}

}  // namespace
}  // namespace redlock::core::test
