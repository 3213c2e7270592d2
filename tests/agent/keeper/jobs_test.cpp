// Tests the jobs that take, read, extend and release a lock, with one agent at a time. tests/model/agents
// explores their races.
#include <gtest/gtest.h>

#include <optional>
#include <string>

#include "tests/agent/keeper/keeper_driver.h"

namespace redlock::keeper {
namespace {

using KeeperJobs = KeeperDriver;

TEST_F(KeeperJobs, ALockIsTakenOnceAndThenRefused) {
  const Outcome taken = take(first, "a");
  ASSERT_TRUE(taken.made);
  EXPECT_EQ(keys_of(taken.token), 3);
  for (Agent* agent : {&first, &second}) {
    const Outcome refused = take(*agent, "b");
    EXPECT_FALSE(refused.made);
    EXPECT_FALSE(refused.contested);
  }
  EXPECT_EQ(keys_of(taken.token), 3);
}

TEST_F(KeeperJobs, AHungMinorityIsNotWaitedFor) {
  hung = NodeSet::first(1);
  const Micros began = now();
  EXPECT_TRUE(take(first, "a").made);
  EXPECT_EQ(now(), began);
}

TEST_F(KeeperJobs, ARefusedTakeRemovesTheKeyThatItSet) {
  const Outcome taken = take(first, "a");
  nodes[0].data = {};
  EXPECT_FALSE(take(second, "b").made);
  EXPECT_EQ(nodes[0].keys(now()).size(), 0U);
  EXPECT_EQ(keys_of(taken.token), 2);
}

TEST_F(KeeperJobs, WithoutAMajorityOfVotesNothingIsGrantedOrReportedAsFree) {
  settling = NodeSet::first(2);
  const auto taken = make(first, {Change::Kind::take, "n", "a", 10s});
  ASSERT_FALSE(taken);
  EXPECT_TRUE(taken.error().starts_with("NOQUORUM ")) << taken.error();
  EXPECT_FALSE(look(second));
}

TEST_F(KeeperJobs, AnotherAgentReadsTheValueAndTheRemainingTtl) {
  EXPECT_EQ(look(second).value().kind, KeyState::Kind::missing);
  const Outcome taken = take(first, "a", 10s);
  pass(1s);
  const KeyState state = look(second).value();
  EXPECT_EQ(state.kind, KeyState::Kind::held);
  EXPECT_EQ(state.token, taken.token);
  EXPECT_EQ(state.value, "a");
  EXPECT_EQ(state.left, 9s);
}

TEST_F(KeeperJobs, TheKeysOutlastTheTtlButThenExpire) {  // A1
  const Outcome taken = take(first, "a", 1s);
  pass(1010ms);
  EXPECT_EQ(keys_of(taken.token), 3);
  pass(100ms);
  EXPECT_TRUE(take(second, "b").made);
}

TEST_F(KeeperJobs, TheAgentThatTookALockExtendsItInOneRoundAndAnotherInTwo) {
  const Outcome taken = take(first, "a", 1s);
  requests_of(first);
  EXPECT_TRUE(extend(first, taken.token, "a", 5s).made);
  EXPECT_EQ(requests_of(first), kNodes);
  EXPECT_TRUE(extend(second, taken.token, "b", 20s).made);
  EXPECT_EQ(requests_of(second), 2 * kNodes);
  const KeyState state = look(first).value();
  EXPECT_EQ(state.value, "b");
  EXPECT_EQ(state.left, 20s);
}

TEST_F(KeeperJobs, OnlyTheHoldersTokenChangesALock) {
  const Outcome taken = take(first, "a");
  EXPECT_FALSE(extend(second, {7, 7}, "b", 20s).made);
  EXPECT_FALSE(release(second, {7, 7}).made);
  EXPECT_EQ(keys_of(taken.token), 3);
  EXPECT_TRUE(release(second, taken.token).made);
  EXPECT_EQ(keys_of(taken.token), 0);
}

TEST_F(KeeperJobs, ALockThatAnotherAgentReleasedIsNotRevived) {
  const Outcome taken = take(first, "a");
  ASSERT_TRUE(release(second, taken.token).made);
  EXPECT_FALSE(extend(first, taken.token, "a", 20s).made);
  pass(1s);
  EXPECT_EQ(keys_of(taken.token), 0);
}

TEST_F(KeeperJobs, AChangeIsRefusedIfTheLockHasChangedSinceItsClientLooked) {
  const Outcome taken = take(first, "a");
  ASSERT_TRUE(extend(second, taken.token, "b", 10s).made);
  const Change stale{.kind = Change::Kind::release,
                     .name = "n",
                     .token = taken.token,
                     .change = taken.change,
                     .before = "a"};
  EXPECT_FALSE(make(first, stale).value().made);
  EXPECT_EQ(keys_of(taken.token), 3);
}

TEST_F(KeeperJobs, AnExtensionRestoresTheKeyOnANodeThatLostIt) {
  const Outcome taken = take(first, "a");
  nodes[2].data = {};
  ASSERT_TRUE(extend(first, taken.token, "a", 10s).made);
  pass(1s);
  EXPECT_EQ(keys_of(taken.token), 3);
}

TEST_F(KeeperJobs, AfterAPauseOfTheClockNothingIsRemembered) {
  take(first, "a");
  EXPECT_TRUE(first.locks().known("n").remembered);
  run(first, [&] { first.locks().distrust(); });
  EXPECT_EQ(first.locks().known("n").kind, KeyState::Kind::assumed);
}

TEST_F(KeeperJobs, OnlyTheOwnerGetsFencingTokensAndTheyIncrease) {
  take(first, "a");
  const auto fence = [&](Agent& agent, const std::string& owner) {
    std::optional<core::Fencing> result;
    run(agent, [&] { agent.locks().fence("n", owner, [&](const auto& got) { result = got.value(); }); });
    return result.value();
  };
  const core::Fencing earlier = fence(first, "a");
  EXPECT_NE(earlier, core::kNoFencing);
  EXPECT_GT(fence(second, "a"), earlier);
  EXPECT_EQ(fence(second, "b"), core::kNoFencing);
}

}  // namespace
}  // namespace redlock::keeper
