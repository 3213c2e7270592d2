// Tests which ends of a lock an agent reports as losses, and how soon.
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "tests/agent/keeper/keeper_driver.h"

namespace redlock::keeper {
namespace {

class KeeperLosses : public KeeperDriver {
 protected:
  using Reports = std::vector<std::string>;

  KeeperLosses() {
    first.locks().losses().report_to(
        [this](const std::string& name, const std::string& owner) { lost.push_back(name + " of " + owner); });
  }

  Reports lost;
};

TEST_F(KeeperLosses, AnExpiryIsReportedOnceWhenTheClientsTtlEnds) {
  take(first, "a", 2s);
  pass(1950ms);
  EXPECT_EQ(lost, Reports{});
  pass(50ms);
  EXPECT_EQ(lost, Reports{"n of a"});
  pass(2s);
  EXPECT_EQ(lost.size(), 1U);
}

TEST_F(KeeperLosses, AReleaseThroughThisAgentIsNoLoss) {
  release(first, take(first, "a", 1s).token);
  pass(2s);
  EXPECT_EQ(lost, Reports{});
}

TEST_F(KeeperLosses, ABrokenLockIsReportedWithinASecond) {
  on_all_nodes(core::RemoveRequest{take(first, "a", 20s).token});
  pass(1s);
  EXPECT_EQ(lost, Reports{"n of a"});
}

TEST_F(KeeperLosses, AnExtensionThroughAnotherAgentPostponesTheLoss) {
  const Outcome taken = take(first, "a", 800ms);
  extend(second, taken.token, "a", 3s);
  pass(2900ms);
  EXPECT_EQ(lost, Reports{});
  pass(100ms);
  EXPECT_EQ(lost, Reports{"n of a"});
}

TEST_F(KeeperLosses, AnotherOwnerUnderTheSameTokenIsALoss) {
  extend(second, take(first, "a").token, "b", 10s);
  pass(1s);
  EXPECT_EQ(lost, Reports{"n of a"});
}

TEST_F(KeeperLosses, HungNodesAreNoLossBeforeTheTtlEnds) {
  take(first, "a", 3s);
  hung = NodeSet::first(kNodes);
  pass(2900ms);
  EXPECT_EQ(lost, Reports{});
  pass(100ms);
  EXPECT_EQ(lost, Reports{"n of a"});
}

TEST_F(KeeperLosses, AShorterTtlCountsEvenIfNoNodeConfirmsIt) {
  const Change shorter{
      .kind = Change::Kind::extend, .name = "n", .value = "a", .ttl = 500ms, .token = take(first, "a").token};
  hung = NodeSet::first(kNodes);
  run(first, [&] { first.locks().make(shorter, [](const auto& /*outcome*/) {}); });
  pass(500ms);
  EXPECT_EQ(lost, Reports{"n of a"});
}

TEST_F(KeeperLosses, APauseOfTheClockLosesEveryLock) {
  take(first, "a");
  run(first, [&] { first.locks().distrust(); });
  EXPECT_EQ(lost, Reports{"n of a"});
}

TEST_F(KeeperLosses, WithoutASubscriberNoLockIsRead) {
  take(first, "a");
  first.locks().losses().report_to(nullptr);
  requests_of(first);
  pass(3s);
  EXPECT_EQ(requests_of(first), 0);
}

}  // namespace
}  // namespace redlock::keeper
