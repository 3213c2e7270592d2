// Tests that a repair restores a held lock, never revives one that has ended, and yields to other agents.
#include <gtest/gtest.h>

#include <string>
#include <utility>

#include "tests/agent/keeper/jobs/job_driver.h"

namespace redlock::keeper {
namespace {

class RepairJobTest : public JobDriver {
 protected:
  using enum RepairJob::Aim;
  using Kind = Value::Kind;
  struct Row {
    RepairJob::Aim aim;
    const char* expected;
  };

  std::string repair(RepairJob::Aim aim) {
    start<RepairJob>(aim, token);
    return finish();
  }
  // Each repair finds a long lock after `event`.
  void expect(const Event& event, const std::vector<Row>& rows) {
    for (const Row& row : rows) {
      hold(1h);
      event();
      EXPECT_EQ(repair(row.aim), row.expected) << "aim " << static_cast<int>(row.aim);
    }
  }
  void end_lease() { lock->known->valid_until = first.host.now(); }
};

TEST_F(RepairJobTest, OnlyTheLastWriterWithALeaseNeedsNoPromise) {
  expect([] {}, {{lengthen, "write: made"},
                 {repeat, "write: made"},
                 {refresh, "write: made"},
                 {take_over, "promise write: made"},
                 {restore, "promise write+keys: made"}});
  expect([this] { end_lease(); },
         {{lengthen, "promise write: made"}, {repeat, ": refused"}, {refresh, "promise write: made"}});
}

TEST_F(RepairJobTest, OnlyARefreshOfAConfirmedWriteIsANewVersionAndItKeepsTheLocksEnd) {
  for (const auto& [aim, confirmed] : {std::pair{refresh, true}, {refresh, false}, {repeat, true}}) {
    hold(1h);
    pass(1s);
    lock->known->confirmed = confirmed;
    const auto left = ttl_on(0);
    repair(aim);
    const bool is_new = aim == refresh && confirmed;
    EXPECT_EQ(asked[0].request.version.write, is_new ? 4U : 3U);
    EXPECT_EQ(record_on(0).key_end, clock() + (is_new ? 30s : 29s));
    EXPECT_EQ(ttl_on(0), left);
  }
}

TEST_F(RepairJobTest, ANewEpochRefreshesALongLockWithoutMovingItsEnd) {
  store("012", kSeen, {.rest = 1h}, -1min);
  EXPECT_EQ(repair(take_over), "promise write: made");
  EXPECT_EQ(record_on(0).key_end, clock() + 30s);
  EXPECT_EQ(ttl_on(0), 3'540'001);
  EXPECT_EQ(lock->known.value().touched, of("012"));
}

TEST_F(RepairJobTest, ALockThatIsNoLongerLongLeavesTheLists) {
  for (const auto& [aim, rest] : {std::pair{take_over, 1s}, {restore, 0s}}) {
    reset();
    store("012", kSeen, {.rest = rest});
    EXPECT_EQ(repair(aim), "promise write: made");
    EXPECT_EQ(asked[1].request.listing, core::ValueRequest::Listing::remove);
  }
}

TEST_F(RepairJobTest, ANewEpochMakesNoLockLong) {
  store("012", kSeen, {}, 30s);
  repair(take_over);
  EXPECT_FALSE(value_on(0).is_long());
}

TEST_F(RepairJobTest, ALockWithoutARecordIsLeftAlone) {
  set_keys("012", token);
  EXPECT_EQ(repair(take_over), "promise: refused");
}

TEST_F(RepairJobTest, MissingKeysAreRestoredOnlyUnderALease) {
  expect([this] { wipe("1"), down("2"), before(1, [this] { end_lease(); }); }, {{repeat, "write: refused"}});
  expect([this] { wipe("0"); }, {{repeat, "write write+keys@0: made"},
                                 {restore, "promise write+keys: made"},
                                 {refresh, "write: made"}});
  expect([this] { wipe("0"), before(1, [this] { stall(29'700ms); }); },
         {{restore, "promise ... write: made"}});
}

TEST_F(RepairJobTest, ANodeOnWhichAKeyIsBeingSetMayHaveIt) {
  for (const char* unreachable : {"", "2"}) {
    reset();
    down("0");
    acquire();
    down(unreachable);
    before(2, [this] { EXPECT_TRUE(first.unreachable == of("2") || lock->known->lacking.empty()); });
    start<RepairJob>(repeat, token);
    EXPECT_EQ(lock->known.value().touched, of("012"));
  }
}

TEST_F(RepairJobTest, OnlyAnAuditRemovesKeysThatCannotGetAMajority) {
  expect([this] { lock->forget(), wipe("01"); },
         {{take_over, "promise: refused"}, {restore, "promise release+tombstone: refused"}});
  EXPECT_EQ(keys_of(token), 0);
  EXPECT_EQ(asked[1].request.hand_over, core::HandOver::nobody);
  EXPECT_EQ(value_on(2).kind, Kind::released);
  EXPECT_EQ(value_on(2).text, "leftover");
  expect(
      [this] {
        store("01", {{}, 9}, changed(value_on(0), Kind::released, ""));
      },
      {{restore, "promise release+tombstone: refused"}});
  EXPECT_EQ(value_on(2).text, "") << "a client has released it";
  expect([this] { wipe("01"), before(1, [this] { stall(29'700ms); }); }, {{restore, "promise: refused"}});
}

TEST_F(RepairJobTest, ALongLockIsReportedAsLostUnlessAClientHasEndedIt) {
  const struct {
    Value last;
    int lost;
  } rows[] = {{{.rest = 1h, .changes = 1}, 1},
              {{.changes = 2}, 0},
              {{.kind = Kind::released, .rest = 1h, .changes = 2}, 0},
              {{.kind = Kind::released, .rest = 1h, .changes = 1, .text = "leftover"}, 1},
              {{.kind = Kind::released, .text = "leftover"}, 1}};
  for (const auto& row : rows) {
    hold(1h);
    store("012", {{}, 9}, row.last);
    delete_keys("012");
    EXPECT_EQ(repair(take_over), "promise: refused");
    EXPECT_EQ(lost, row.lost) << &row - rows;
    EXPECT_FALSE(lock->known);
  }
}

TEST_F(RepairJobTest, OnlyARepairForWhichAClientWaitsInsistsOnAnUndecidedLock) {
  const auto undecided = [this] { lock->forget(), wipe("1"), down("2"), before(2, [this] { down(""); }); };
  expect(undecided, {{lengthen, "promise ... promise write: made"}, {restore, "promise: refused"}});
  const auto unverified = [this] { down("012", Cause::unverified), before(2, [this] { down(""); }); };
  expect(unverified, {{lengthen, "write ... promise write: made"}, {repeat, "write: NOQUORUM"}});
  EXPECT_EQ(rounds_in(2ms), "");
}

TEST_F(RepairJobTest, ALeaseLetsAnUndecidedLockBeRestoredUnlessItIsReleasedOrHasNoKey) {
  expect([this] { wipe("1"), down("2"); }, {{take_over, "promise write write+keys: made"}});
  expect(
      [this] {
        wipe("1"), down("2"), store("0", {{}, 9}, value_on(0));
      },
      {{take_over, "promise: refused"}});
  expect(
      [this] {
        down("2"), store("1", {{}, 2}, {Kind::released}), record_on(0).version = kTaken;
      },
      {{take_over, "promise: refused"}});
}

TEST_F(RepairJobTest, ItYieldsToANewerVersionUnlessAClientWaits) {
  const auto newer = [this] { store("012", kRivalsWrite, value_on(0)); };
  expect(newer, {{lengthen, "write promise write: made"}, {refresh, "write: refused"}});
  EXPECT_FALSE(lock->known);
}

TEST_F(RepairJobTest, ARefreshFindsOutWhyTheKeysAreGone) {
  const auto released = [this] { store("012", kRivalsWrite, changed(value_on(0), Kind::released, "")); };
  expect(released, {{refresh, "write promise: refused"}, {repeat, "write: refused"}});
}

TEST_F(RepairJobTest, OnlyABackgroundRepairYieldsToAPromiseAndOnlyIfTheOtherAgentCanWrite) {
  expect([this] { promise("012"); }, {{refresh, "write promise write: made"}, {repeat, "write: refused"}});
  EXPECT_TRUE(lock->known);
  expect([this] { before(2, [this] { promise("012"); }); },
         {{take_over, "promise write promise write: made"}, {restore, "promise write+keys: refused"}});
  const auto one_key = [this] { wipe("1"), down("2"), promise("01"); };
  expect(one_key, {{repeat, "write promise write write+keys: made"}});
  expect([&] { one_key(), before(1, [this] { end_lease(); }); }, {{repeat, "write: refused"}});
}

TEST_F(RepairJobTest, ARepairThatIsInterruptedAgainPauses) {
  expect([this] { promise("012"), before(3, [this] { promise("012", 9); }); },
         {{lengthen, "write promise write ... promise write: made"}});
}

TEST_F(RepairJobTest, OnlyAnAuditWaitsForASlowNodeThatCouldCompleteTheMajority) {
  const struct {
    RepairJob::Aim aim;
    Event event;
    const char* expected;
  } rows[] = {
      {restore, [this] { wipe("1"); }, "pending"},
      {take_over, [this] { wipe("1"); }, "refused"},
      {restore, [this] { wipe("01"); }, "refused"},
      {restore, [this] { promise("1"); }, "made"},
      {restore, [this] { before(2, [this] { set_keys("1", kRival); }), before(3, [this] { wipe("1"); }); },
       "made"}};
  for (const auto& row : rows) {
    hold(1h);
    lock->forget();
    hung = of("2");
    row.event();
    start<RepairJob>(row.aim, token);
    pass(999ms);
    EXPECT_EQ(result, row.expected) << &row - rows;
    pass(1ms);
    EXPECT_NE(result, "pending");
  }
}

}  // namespace
}  // namespace redlock::keeper
