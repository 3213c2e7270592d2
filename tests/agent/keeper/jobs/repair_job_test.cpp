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
  // Each repair finds a lock of max_ttl after `event`.
  void expect(const Event& event, const std::vector<Row>& rows) {
    for (const Row& row : rows) {
      hold(30s);
      event();
      EXPECT_EQ(repair(row.aim), row.expected) << "aim " << static_cast<int>(row.aim);
    }
  }
  void end_lease() { lock->known->valid_until = first.host.now(); }
};

TEST_F(RepairJobTest, OnlyTheLastWriterWithALeaseRepeatsItsWrite) {
  expect([] {},
         {{repeat, "write: made"}, {take_over, "promise write: made"}, {reclaim, "promise write: made"}});
  expect([this] { end_lease(); }, {{repeat, ": refused"}, {take_over, "promise write: made"}});
}

TEST_F(RepairJobTest, ARepetitionKeepsTheVersionAndTheLocksEnd) {
  hold(30s);
  pass(1s);
  repair(repeat);
  EXPECT_EQ(asked[0].request.version, kSeen);
  EXPECT_EQ(record_on(0).key_end, clock() + 29s);
  EXPECT_EQ(ttl_on(0), 29'356);
}

TEST_F(RepairJobTest, ANewEpochDoesNotMoveTheEndOfAStoredLongLock) {
  store("012", kSeen, {.rest = 1h}, -1min);
  EXPECT_EQ(repair(take_over), "promise write: made");
  EXPECT_EQ(record_on(0).key_end, clock() + 30s);
  EXPECT_EQ(ttl_on(0), 3'540'001);
  EXPECT_EQ(lock->known.value().touched, of("012"));
}

TEST_F(RepairJobTest, ANewEpochLetsNoClientRelyOnMoreThanMaxTtl) {  // A1
  hold(30s);
  repair(take_over);
  EXPECT_EQ(value_on(0).left(record_on(0).key_end - clock()), 30s);
  store("012", kSeen, {}, 30s);
  repair(take_over);
  EXPECT_EQ(value_on(0).rest, 0ms);
}

TEST_F(RepairJobTest, ALockWithoutARecordIsLeftAlone) {
  set_keys("012", token);
  EXPECT_EQ(repair(take_over), "promise: refused");
}

TEST_F(RepairJobTest, MissingKeysAreRestoredOnlyUnderALease) {
  expect([this] { wipe("1"), down("2"), before(1, [this] { end_lease(); }); }, {{repeat, "write: refused"}});
  expect([this] { wipe("0"); }, {{repeat, "write write+keys@0: made"}, {take_over, "promise write: made"}});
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

TEST_F(RepairJobTest, ALockThatHasEndedIsForgottenAndNotRevived) {
  const auto released = [this] { store("012", kRivalsWrite, changed(value_on(0), Kind::released, "")); };
  for (const Event& event : {Event([this] { wipe("01"); }), Event(released)})
    for (const auto aim : {repeat, take_over, reclaim}) {
      hold();
      event();
      EXPECT_TRUE(repair(aim).ends_with(": refused"));
      EXPECT_LE(keys_of(token), 1);
      EXPECT_FALSE(lock->known);
    }
}

TEST_F(RepairJobTest, OnlyARepairForWhichAClientWaitsInsistsOnAnUndecidedLock) {
  const auto undecided = [this] { lock->forget(), wipe("1"), down("2"), before(2, [this] { down(""); }); };
  expect(undecided, {{reclaim, "promise ... promise write: made"}, {take_over, "promise: refused"}});
  const auto unverified = [this] { down("012", Cause::unverified), before(2, [this] { down(""); }); };
  expect(unverified, {{reclaim, "promise ... promise write: made"}, {repeat, "write: NOQUORUM"}});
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
  const auto newer = [this] { before(2, [this] { store("012", kRivalsWrite, value_on(0)); }); };
  expect(newer, {{reclaim, "promise write promise write: made"}, {take_over, "promise write: refused"}});
  EXPECT_FALSE(lock->known);
}

TEST_F(RepairJobTest, OnlyABackgroundRepairYieldsToAPromiseAndOnlyIfTheOtherAgentCanWrite) {
  expect([this] { promise("012"); }, {{repeat, "write: refused"}});
  EXPECT_TRUE(lock->known);
  expect([this] { before(2, [this] { promise("012"); }); },
         {{take_over, "promise write promise write: made"}});
  const auto one_key = [this] { wipe("1"), down("2"), promise("01"); };
  expect(one_key, {{repeat, "write promise write write+keys: made"}});
  expect([&] { one_key(), before(1, [this] { end_lease(); }); }, {{repeat, "write: refused"}});
}

TEST_F(RepairJobTest, ARepairThatIsInterruptedAgainPauses) {
  expect([this] { before(2, [this] { promise("012"); }), before(4, [this] { promise("012", 9); }); },
         {{reclaim, "promise write promise write ... promise write: made"}});
}

}  // namespace
}  // namespace redlock::keeper
