// The state that `redlock status` shows for a node must be what a client's guard makes of the same facts.
#include <gtest/gtest.h>

#include "admin/access/node_probe.h"

namespace redlock::test {
namespace {

using admin::GuardState;

class GuardView : public ::testing::Test {
 protected:
  GuardView() {
    probe_.found.server = {1, 1};
    reading_.master = true;
    reading_.history = {2, 2};
    reading_.mark_state = core::MarkState::present;
    reading_.mark = {probe_.found.server, reading_.history, 0, admin::settings_of(options_)};
  }

  void become_slot() {
    reading_.ownership = {.majority = reading_.received, .sole = reading_.received, .epoch = 5};
    reading_.lost = reading_.mark.lost = core::with_epoch(0, 5);
  }
  [[nodiscard]] GuardState state() const { return admin::state_of(probe_, options_); }

  const ClientOptions options_{.nodes = {"redis://a", "redis://b", "redis://c"}};
  admin::NodeProbe probe_;
  core::Reading& reading_ = probe_.found.reading;
};

TEST_F(GuardView, ANewReplicationIdCostsTheVoteOnlyAfterAPromotion) {
  EXPECT_EQ(state(), GuardState::ready);
  reading_.history = {3, 3};
  EXPECT_EQ(state(), GuardState::ready);
  reading_.was_replica = true;
  EXPECT_EQ(state(), GuardState::changed);
}

TEST_F(GuardView, ASlotThatNeedsANewMarkIsNotReadyUntilEnoughMastersConfirmItsOwner) {
  become_slot();
  reading_.history = {3, 3};
  EXPECT_EQ(state(), GuardState::ready);
  reading_.ownership->sole.reset();
  EXPECT_EQ(state(), GuardState::changed);
}

TEST_F(GuardView, ASlotThatWasMarkedForALaterEpochIsAlreadySettling) {
  become_slot();
  reading_.mark.lost = core::with_epoch(0, 6);
  reading_.settling = true;
  EXPECT_EQ(state(), GuardState::settling);
}

}  // namespace
}  // namespace redlock::test
