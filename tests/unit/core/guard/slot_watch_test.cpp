// Which witnesses count for a slot. The simulator has no replicas as witnesses, and no masters that come and go.
#include "core/guard/slot_watch.h"

#include <gtest/gtest.h>

namespace redlock::core {
namespace {

using namespace std::chrono_literals;

constexpr ServerId kOwner{1, 1};

Instant second(int number) {
  return Instant{} + std::chrono::seconds(number);
}

SlotView view_of(std::uint64_t witness, int masters, Instant asked = second(1)) {
  return {{1, witness}, asked, true, masters, {7, 7}, kOwner, 3};
}

Ownership ownership(SlotWatch& watch) {
  watch.connected(kOwner);
  Reading reading;
  watch.complete(reading);
  return reading.ownership.value_or(Ownership{});
}

TEST(SlotWatch, SlotsAreThoseOfRedis) {
  EXPECT_EQ(slot_of("123456789"), 0x31C3);
  EXPECT_EQ(slot_of("foo"), 12182);
}

TEST(SlotWatch, OfFiveMastersTwoOthersMakeAMajorityAndThreeExcludeAFormerOwner) {
  SlotWatch watch(0);
  for (const std::uint64_t witness : {1U, 2U, 2U}) watch.heard(view_of(witness, 5), second(1));
  EXPECT_FALSE(watch.owner(second(1)));
  watch.heard(view_of(3, 5, second(2)), second(2));
  EXPECT_EQ(ownership(watch), (Ownership{second(1), std::nullopt, 3, kOwner}));
  watch.heard(view_of(4, 5, second(2)), second(2));
  EXPECT_EQ(ownership(watch), (Ownership{second(1), second(1), 3, kOwner}));
  EXPECT_EQ(watch.owner(second(11)), kOwner);
  EXPECT_FALSE(watch.owner(second(12)));
}

TEST(SlotWatch, OnlyAMasterCountsThatAgreesInEverything) {
  SlotView replica = view_of(2, 3), earlier = replica, elsewhere = replica;
  replica.is_master = false;
  earlier.epoch = 2;
  elsewhere.masters_digest = {8, 8};
  for (const SlotView& other : {replica, earlier, elsewhere, view_of(2, 3)}) {
    SlotWatch watch(0);
    watch.heard(view_of(1, 3), second(1));
    watch.heard(other, second(1));
    const bool agrees = other.is_master && other.epoch == 3 && other.masters_digest == ServerId{7, 7};
    EXPECT_EQ(watch.owner(second(1)).has_value(), agrees);
  }
}

TEST(SlotWatch, ASingleMasterIsNeverNamed) {
  SlotWatch watch(0);
  watch.heard(view_of(1, 1), second(1));
  EXPECT_FALSE(watch.owner(second(1)));
}

TEST(SlotWatch, ACheckAfterAMigrationFitsNoMark) {
  Reading reading;
  reading.migrations.connected = true;
  SlotWatch(0).complete(reading);
  EXPECT_LT(reading.lost, 0);
}

TEST(SlotWatch, AServerThatDoesNotCountItsMigrationsIsNotVerified) {
  Verification found;
  SlotWatch(0).complete(found);
  EXPECT_EQ(found.reading.failed, Cause::unverified);
}

}  // namespace
}  // namespace redlock::core
