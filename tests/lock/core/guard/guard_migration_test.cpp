// For how long the only node renews votes while its slot migrates (rule C8 in docs/internals/cluster.md).
#include "tests/lock/core/guard/guard_driver.h"

namespace redlock::core::test {
namespace {

class GuardMigration : public GuardTest {
 protected:
  void SetUp() override { start_with(1); }
  void start_with(std::uint8_t count) {
    guard = Guard({true, {count, kMaxTtl, Deployment("default")}, 12s});
    slot = {};
    slot.run_id = {1, 1};
    slot.history = {2, 1};
    slot.epoch = 1;
    connect(0);
    obey();
    slot.settling = false;
    pass(20s);
    verify(0);
    ASSERT_EQ(check(0), kCounts);
  }
  // A second passes, in which the server runs MIGRATE so many times.
  void migrate(int calls, Cause failed = Cause::no_owner) {
    now = now + 1s;
    slot.lost += calls;
    Verification found = verification(0);
    found.reading.failed = failed;
    guard.verified(kA, found, now, commands);
  }
  // For how many whole seconds a vote may be renewed.
  [[nodiscard]] int renewable() const {
    int seconds = 0;
    while (seconds < 100 && guard.renews_without_key(kA, now + (seconds + 1) * 1s - 1ms, now)) ++seconds;
    return seconds;
  }

  FakeNode& slot = nodes[0];
};

TEST_F(GuardMigration, VotesAreRenewedForAsLongAsKeysMoveAndTheMarkStays) {
  EXPECT_EQ(renewable(), 0);
  for (int second = 0; second < 100; ++second) {
    migrate(10);
    ASSERT_EQ(renewable(), 10) << second;
  }
}

TEST_F(GuardMigration, AMigrationWithoutMigrateMayEndWithoutSettling) {
  migrate(0);
  EXPECT_EQ(renewable(), 0);
}

TEST_F(GuardMigration, AMigrationThatStallsMayHaveBeenAbortedAndSettled) {
  migrate(1);
  for (int second = 0; second < 15; ++second) migrate(0);
  EXPECT_EQ(renewable(), 4);
}

TEST_F(GuardMigration, RenewalsEndMaxTtlAfterTheMarkWasLastRead) {
  migrate(1);
  slot.mark_state = MarkState::missing;
  migrate(1);
  EXPECT_EQ(renewable(), 9);
  slot.mark_state = MarkState::present;
  slot.mark.settings.nodes = 3;
  migrate(1);
  EXPECT_EQ(renewable(), 8);
}

TEST_F(GuardMigration, AnotherOwnerMayBeSettlingSinceTheMastersLastNamedThisOne) {
  slot.majority_age = 15s;
  migrate(1);
  EXPECT_EQ(renewable(), 5);
  slot.majority_age.reset();
  migrate(1);
  EXPECT_EQ(renewable(), 4);
}

TEST_F(GuardMigration, ResetStatisticsEndTheRenewals) {
  migrate(5);
  migrate(-5);
  EXPECT_EQ(renewable(), 0);
}

TEST_F(GuardMigration, ACountThatTheCheckDidNotReadProvesNothing) {
  Reading unread = reading(0);
  unread.lost = -1;
  guard.checked(kA, unread, now, commands);
  migrate(0);
  EXPECT_EQ(renewable(), 0);
}

TEST_F(GuardMigration, OnlyTheServerThatVotedRenews) {
  const std::vector<void (*)(FakeNode&)> changes = {
      [](FakeNode& it) { it.run_id = {9, 9}; }, [](FakeNode& it) { it.history = {9, 9}; },
      [](FakeNode& it) { it.epoch = 2; },       [](FakeNode& it) { it.epoch.reset(); },
      [](FakeNode& it) { it.master = false; },  [](FakeNode& it) { it.clock += 5s; }};
  for (const auto& change : changes) {
    start_with(1);
    change(slot);
    migrate(1);
    EXPECT_EQ(renewable(), 0) << &change - changes.data();
    commands.clear();
  }
}

TEST_F(GuardMigration, ACheckThatFailsWithoutARedirectionProvesNothing) {
  migrate(1, Cause::permission);
  EXPECT_EQ(renewable(), 0);
}

TEST_F(GuardMigration, OnlyTheServerThatTheConnectionHasIdentifiedRenews) {
  guard.connected(kA, {9, 9}, now);
  migrate(1);
  EXPECT_EQ(renewable(), 0);
}

TEST_F(GuardMigration, TheClockOfAServerWithoutAnIdCastsNoDoubt) {
  slot.run_id = {};
  slot.clock += 5s;
  guard.connected(kA, slot.run_id, now);
  migrate(1);
  EXPECT_EQ(take_commands(), "");
}

TEST_F(GuardMigration, AnOwnerThatMustSettleRenewsNothing) {
  slot.evicts = true;
  verify(0);
  migrate(1);
  EXPECT_EQ(renewable(), 0);
}

TEST_F(GuardMigration, NothingIsRenewedIfOurClockWasEverWrong) {
  slot.clock += 40s;
  pass(20s);
  slot.settling = false;
  pass(20s);
  ASSERT_EQ(check(0), kCounts);
  migrate(1);
  EXPECT_EQ(renewable(), 0);
}

TEST_F(GuardMigration, OneOfSeveralSlotsRenewsNothing) {
  start_with(2);
  migrate(1);
  EXPECT_EQ(renewable(), 0);
}

TEST_F(GuardMigration, TheNewOwnerRenewsAtOnceAfterALongMigration) {  // C6
  for (int second = 0; second < 60; ++second) migrate(1);
  slot.run_id = {9, 9};
  slot.epoch = 2;
  connect(0);
  obey();
  EXPECT_TRUE(guard.renews(kA));
}

}  // namespace
}  // namespace redlock::core::test
