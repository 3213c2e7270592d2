// The blocking API with nodes that are down, hung or restarted, or need a password.
#include <gtest/gtest.h>

#include <optional>
#include <string>
#include <thread>

#include "redlock/lock_manager.h"
#include "tests/support/five_masters.h"
#include "tests/support/granted.h"
#include "tests/support/substrings.h"
#include "tests/support/timed.h"

namespace redlock::test {
namespace {

class LockManagerFaultsTest : public FiveMasters {
 protected:
  void TearDown() override {
    for (int i = 0; i < 5; ++i)
      if (servers()[i].running()) servers()[i].resume();
    FiveMasters::TearDown();
  }
};

TEST_F(LockManagerFaultsTest, OneHungAndOneDeadNodeLeaveAMajority) {
  servers()[0].kill();
  servers()[1].hang();
  auto quick = options();
  quick.min_node_timeout = 2000ms;
  std::optional<LockManager> locks(manager(quick));
  for (int i = 0; i < 20; ++i) {
    auto lease = locks->acquire("a" + std::to_string(i), {.wait = 30s});
    ASSERT_TRUE(lease) << lease.error().message();
    EXPECT_EQ(lease->release(), Released::released);
  }
  auto held = locks->acquire("held", {.wait = 30s});
  ASSERT_TRUE(held) << held.error().message();
  const auto begun = Clock::now();
  locks.reset();
  EXPECT_LT(Clock::now() - begun, 10s);
  EXPECT_TRUE(held->lost().stop_requested());
  servers()[1].resume();
  servers()[0].start();
}

// When a manager ends, it waits for replies for a second at most. It must not wait for a node that has never
// answered.
TEST_F(LockManagerFaultsTest, AHungNodeDoesNotDelayTheManagersEnd) {
  servers()[1].hang();
  auto quick = options();
  quick.min_node_timeout = 5000ms;
  quick.connect_timeout = 60s;  // longer than the test, so that the client still tries to connect at the end
  auto shortest = Clock::duration::max();
  for (int i = 0; i < 10; ++i) {
    std::optional<LockManager> locks(manager(quick));
    auto lease = locks->acquire("a", {.wait = 30s});
    ASSERT_TRUE(lease) << lease.error().message();
    EXPECT_EQ(lease->release(), Released::released);
    const auto begun = Clock::now();
    locks.reset();
    shortest = std::min(shortest, Clock::now() - begun);
  }
  EXPECT_LT(shortest, 900ms);
}

TEST_F(LockManagerFaultsTest, WithoutAMajorityTheErrorNamesEachNode) {
  for (int i = 0; i < 3; ++i) servers()[i].kill();
  auto locks = manager();
  auto refused = locks.try_acquire("a");
  ASSERT_FALSE(refused);
  EXPECT_EQ(refused.error().code, ErrorCode::no_quorum) << refused.error().message();
  ASSERT_EQ(refused.error().nodes.size(), 5U);
  EXPECT_EQ(refused.error().nodes[0].node, "127.0.0.1:" + std::to_string(servers()[0].port()));
  EXPECT_EQ(refused.error().nodes[0].vote, Vote::unknown);
}

TEST_F(LockManagerFaultsTest, NodesThatStartLaterAreUsed) {
  for (int i = 0; i < 5; ++i) servers()[i].kill();
  auto locks = manager();
  EXPECT_FALSE(granted(locks.try_acquire("a")));
  for (int i = 0; i < 5; ++i) servers()[i].start();
  auto lease = locks.acquire("a", {.wait = 60s});
  ASSERT_TRUE(lease) << lease.error().message();
}

TEST_F(LockManagerFaultsTest, AllNodesRestartedWhileIdle) {
  auto locks = manager();
  ASSERT_TRUE(locks.acquire("before"));
  for (int i = 0; i < 5; ++i) servers()[i].shutdown();
  for (int i = 0; i < 5; ++i) servers()[i].start();
  auto lease = locks.acquire("after", {.wait = 60s});
  ASSERT_TRUE(lease) << lease.error().message();
  EXPECT_EQ(lease->release(), Released::released);
}

using LockManagerFaultsTimed = LockManagerFaultsTest;

TEST_F(LockManagerFaultsTimed, AHeldLockSurvivesStaggeredRestarts) {
  auto locks = manager();
  EXPECT_TRUE(in_time(1000ms, [&] {
    auto lease = locks.acquire("a", {.ttl = 2s});
    if (!lease) return false;
    for (int i = 0; i < 5; ++i) {
      servers()[i].kill();  // the server stores nothing on disk, so the key is lost
      servers()[i].start();
      // The watchdog's next extension sets the key again.
      EXPECT_TRUE(eventually([&] {
        return servers()[i].command({"EXISTS", "lock:a"}) == "1" || lease->lost().stop_requested();
      })) << i;
      if (lease->lost().stop_requested()) return false;
    }
    return lease->release() == Released::released;
  }));
}

TEST(LockManagerPasswords, AreReadFromTheOptionsAndNeverShown) {
  RedisServers servers(3, RedisOptions{.durable = false, .password = "open-sesame", .settings = {}});
  ClientOptions options;
  options.guard.enabled = false;
  options.nodes = servers.urls();
  options.connect_timeout = 20s;
  options.min_node_timeout = 5s;
  {
    auto locks = LockManager::create(options);
    ASSERT_TRUE(locks);
    auto refused = locks->try_acquire("a");
    ASSERT_FALSE(refused);
    EXPECT_EQ(refused.error().code, ErrorCode::denied) << refused.error().message();
  }
  options.password = "close-sesame";
  {
    auto locks = LockManager::create(options);
    ASSERT_TRUE(locks);
    auto refused = locks->try_acquire("a");
    ASSERT_FALSE(refused);
    EXPECT_EQ(refused.error().code, ErrorCode::denied) << refused.error().message();
    EXPECT_THAT(refused.error().message(), Not(HasSubstr("sesame")));
  }
  options.password = "open-sesame";
  auto locks = LockManager::create(options);
  ASSERT_TRUE(locks);
  auto lease = locks->try_acquire("a");
  ASSERT_TRUE(lease) << lease.error().message();
  EXPECT_EQ(lease->release(), Released::released);
}

}  // namespace
}  // namespace redlock::test
