// Which checks must be whole verifications.
#include "lock/core/guard/verification_schedule.h"

#include "tests/lock/core/shorthand.h"

namespace redlock::core::test {
namespace {

using namespace std::chrono_literals;

class WholeChecks : public testing::Test {
 protected:
  bool is_due_after_verification() {
    schedule.sent(kStart);
    schedule.verified(found);
    return schedule.is_due(kStart);
  }
  [[nodiscard]] Cause hand_over_with(const std::vector<std::uint32_t>& receipted_spaces) const {
    Reading reading;
    schedule.require_receipt(reading, receipted_spaces);
    return reading.failed;
  }

  VerificationSchedule schedule;
  Verification found;
};

TEST_F(WholeChecks, FollowAnOldOrUnansweredVerification) {  // S7
  EXPECT_TRUE(schedule.is_due(kStart));
  schedule.sent(kStart);
  EXPECT_FALSE(schedule.is_due(at(1500ms)));
  EXPECT_TRUE(schedule.is_due(at(1500ms + 1us)));
  schedule.unanswered();
  EXPECT_TRUE(schedule.is_due(kStart));
}

TEST_F(WholeChecks, FollowOnlyAHoldersExtensionOnASettlingNode) {  // S12
  ExtendRequest extension{};
  extension.share = Share::whole;
  EXPECT_FALSE(schedule.needs_verification(extension));
  found.reading.settling = true;
  EXPECT_FALSE(is_due_after_verification());
  EXPECT_TRUE(schedule.needs_verification(extension));
  extension.share = Share::any;
  EXPECT_FALSE(schedule.needs_verification(extension));
  EXPECT_FALSE(schedule.needs_verification(AcquireRequest{}));
}

TEST_F(WholeChecks, FollowEveryVoteOfANodeThatMayEvictKeys) {  // S13
  EXPECT_EQ(hand_over_with({}), Cause::none);
  found.eviction = Eviction::watched;
  found.set_lock_space(3);
  EXPECT_TRUE(is_due_after_verification());
  EXPECT_EQ(hand_over_with({2, 3}), Cause::none);
  EXPECT_EQ(hand_over_with({2}), Cause::unverified);
  found = {};
  found.reading.failed = Cause::permission;
  EXPECT_TRUE(is_due_after_verification()) << "a failure says nothing about the policy";
  found = {};
  EXPECT_FALSE(is_due_after_verification());
}

TEST_F(WholeChecks, FollowEveryVoteOfAMigratingSlot) {  // C4, C8
  found.reading.ownership.emplace();
  EXPECT_TRUE(is_due_after_verification());
  found.reading.migrations.connected = false;
  EXPECT_FALSE(is_due_after_verification());
  found.reading.failed = Cause::no_owner;
  EXPECT_TRUE(is_due_after_verification());
  schedule.checked({});
  EXPECT_FALSE(schedule.is_due(kStart));
}

}  // namespace
}  // namespace redlock::core::test
