// The guard of a node that is a slot of a cluster. Tags such as `// C3` name rules of
// docs/internals/cluster.md.
#include "tests/lock/core/guard/guard_driver.h"

namespace redlock::core::test {
namespace {

constexpr NodeVerdict kNoOwner{Cause::no_owner, kNoTimeLeft};

class GuardSlot : public GuardTest {
 protected:
  void SetUp() override {
    FakeNode owner;
    owner.epoch = 1;
    start_over(owner);
  }
  bool settles_for_new_epoch() {
    nodes[0].epoch = 2;
    verify(0);
    const GuardOrder order = take_order().value();
    EXPECT_EQ(order.mark.lost, with_epoch(nodes[0].lost, 2));
    return order.settle;
  }
};

TEST_F(GuardSlot, AnOwnerVotesForTenSecondsAfterAMajorityNamedIt) {
  nodes[0].sole_age.reset();
  nodes[0].majority_age = 10s;
  EXPECT_EQ(check(0), kCounts);
  nodes[0].majority_age = 10s + 1us;
  EXPECT_EQ(check(0), kNoOwner);
  nodes[0].majority_age.reset();
  EXPECT_EQ(check(0), kNoOwner);
}

TEST_F(GuardSlot, SettlingBeginsOnlyWhenNoFormerOwnerHasAMajority) {  // C3
  nodes[0].mark_state = MarkState::missing;
  nodes[0].sole_age = 10s + 1us;
  verify(0);
  guard.replace_mark(kA, verification(0), commands);
  EXPECT_EQ(take_commands(), "");
  EXPECT_EQ(check(0), kNoOwner);
  nodes[0].sole_age = 10s;
  verify(0);
  const GuardOrder order = take_order().value();
  EXPECT_TRUE(order.settle);
  EXPECT_TRUE(order.of_slot);
  EXPECT_EQ(order.grace, 12s);
  EXPECT_EQ(check(0), kMustSettleWithGrace);
}

TEST_F(GuardSlot, AMarkFromALaterEpochIsLeftAlone) {
  nodes[0].mark.lost = with_epoch(0, 2);
  verify(0);
  EXPECT_EQ(take_commands(), "");
  EXPECT_EQ(check(0), kUnverified);
  nodes[0].settling = true;
  EXPECT_EQ(check(0), kMustSettleWithGrace);
}

TEST_F(GuardSlot, TheEpochInTheMarkOfAnotherServerMeansNothing) {
  nodes[0].mark.lost = with_epoch(0, 2);
  nodes[0].mark.server = {9, 9};
  verify(0);
  EXPECT_TRUE(take_order().value().settle);
}

TEST_F(GuardSlot, ANewEpochAloneNeedsOnlyANewMark) {  // C7
  EXPECT_FALSE(settles_for_new_epoch());
}

TEST_F(GuardSlot, ANewEpochAfterAGapMakesTheOwnerSettle) {  // C7
  now = now + 8s + 1us;
  EXPECT_TRUE(settles_for_new_epoch());
}

TEST_F(GuardSlot, ItsLimitsDependOnHowLongAMastersWordCounts) {
  FakeNode owner;
  owner.epoch = 1;
  guard = Guard({true, kSettings, 12s, 5s});
  for (const Micros gap : {4000000us, 4000001us}) {
    start_over(owner);
    now = now + gap;
    EXPECT_EQ(settles_for_new_epoch(), gap > 4s);
  }
  nodes[1].majority_age = 5s + 1us;
  EXPECT_EQ(check(1), kNoOwner);
}

TEST_F(GuardSlot, ANewEpochDoesNotReplaceAReceipt) {  // C7, S13
  nodes[0].eviction = Eviction::watched;
  EXPECT_TRUE(settles_for_new_epoch());
}

TEST_F(GuardSlot, ANewEpochMakesTheOwnerSettleWhileItsClockIsInDoubt) {  // C7
  nodes[0].clock -= 1h;
  EXPECT_TRUE(settles_for_new_epoch());
}

TEST_F(GuardSlot, ANewEpochMakesTheOwnerSettleIfOurClockWasEverWrong) {  // C7
  for (auto& node : nodes) node.clock += 40s;
  pass(20s);
  ASSERT_EQ(check(0), kCounts);
  EXPECT_TRUE(settles_for_new_epoch());
}

TEST_F(GuardSlot, ARestartedOwnerRenewsOnlyAsTheSoleOwner) {  // C6
  nodes[0].run_id = nodes[0].mark.server = {9, 9};
  nodes[0].settling = true;
  nodes[0].sole_age = 10s + 1us;
  connect(0);
  EXPECT_FALSE(guard.renews(kA));
  nodes[0].sole_age = 10s;
  EXPECT_EQ(check(0).cause, Cause::settling);
  EXPECT_TRUE(guard.renews(kA));
}

}  // namespace
}  // namespace redlock::core::test
