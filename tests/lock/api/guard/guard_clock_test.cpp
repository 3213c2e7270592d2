// Tests the guard on real servers whose clocks are set forward or back while they run. Rules S1 and S7 of
// docs/internals/protocol.md say what must hold.
#include <atomic>
#include <cstdint>
#include <stop_token>

#include "tests/support/guarded.h"

namespace redlock::test {
namespace {

class GuardClockTest : public Guarded {
 protected:
  GuardClockTest() : Guarded(REDLOCK_CLOCK_SHIM) {}

  // The servers stand still meanwhile, so that no client sees some clocks set and others not.
  void step_all_clocks(std::chrono::microseconds offset) {
    for (const auto& server : servers) server->hang();
    for (const auto& server : servers) server->step_clock(offset);
    for (const auto& server : servers) server->resume();
  }
};

TEST_F(GuardClockTest, AMajoritysClocksSteppedForwardGiveNoLockTwice) {
  const auto step = [&](std::chrono::microseconds by) {
    for (std::size_t i = 0; i < 3; ++i) {
      servers[i]->step_clock(by);
      ASSERT_TRUE(eventually([&] { return servers[i]->command({"EXISTS", "lock:stock"}) == "0"; }));
    }
  };
  EXPECT_FALSE(outcome(true, [&] { step(1h); }).twice);
  EXPECT_TRUE(outcome(false, [&] { step(2h); }).twice);
}

TEST_F(GuardClockTest, ClocksSteppedBackDoNotKeepALockForAnHour) {
  const auto outcome = this->outcome(true, [&] {
    for (const auto& server : servers) server->step_clock(-1h);
  });
  EXPECT_FALSE(outcome.twice);
}

// The clocks are set back, so the keys live far too long. Their holder is gone, so a waiter must shorten
// their TTL.
TEST_F(GuardClockTest, AWaiterCutsTheKeysOfAnAbandonedLock) {
  auto locks = manager(options());
  wait_until_ready(locks);
  const auto endless = [&] {
    return std::all_of(servers.begin(), servers.end(), [](const auto& server) {
      return server->command({"PTTL", "lock:stock"}).size() > 6;
    });
  };
  auto held = held_everywhere(locks, kMaxTtl);
  ASSERT_TRUE(held);
  const std::string note = "redlock:holder:" + held.token().to_string();  // it proves that the key is a lease
  held.detach();
  for (const auto& server : servers)
    ASSERT_TRUE(eventually([&] { return server->command({"EXISTS", note}) == "1"; }));
  step_all_clocks(-1h);
  ASSERT_TRUE(eventually(endless));
  auto next = locks.acquire("stock", {.ttl = 1000ms, .wait = 60s});
  EXPECT_TRUE(next) << next.error().message();
}

// The nodes are like promoted replicas whose clocks are an hour behind. The other permit has a holder that
// lives.
TEST_F(GuardClockTest, AWaiterCutsADeadPermitAlongsideALiveOne) {  // L5
  auto locks = manager(options());
  wait_until_ready(locks);
  const auto live = locks.acquire_permit("stock", 2, {.ttl = kMaxTtl, .wait = 60s});
  ASSERT_TRUE(live) << live.error().message();
  ASSERT_TRUE(eventually([&] { return everywhere(); }));
  const std::string add_dead = R"(local all = redis.call('GET', KEYS[1])
    local dead = string.format('%032d %013.0f %05d\n', 7, (redis.call('TIME')[1] + 3600) * 1000, 3 - all:sub(-6, -2))
    return redis.call('SET', KEYS[1], all .. dead, 'EX', 3600))";
  for (const auto& server : servers) ASSERT_EQ(server->command({"EVAL", add_dead, "1", "lock:stock"}), "OK");
  const auto next = manager(options()).acquire_permit("stock", 2, {.ttl = 1000ms, .wait = 60s});
  EXPECT_TRUE(next) << next.error().message();
}

// The clocks of all nodes jump forward together. To the client, this looks as if its own machine had been
// suspended. So it must treat its leases as lost.
TEST_F(GuardClockTest, AllClocksSteppedAlikeEndOurLeases) {
  auto locks = manager(options());
  wait_until_ready(locks);
  auto held = locks.acquire("stock", {.ttl = kMaxTtl, .wait = 30s});
  ASSERT_TRUE(held);
  step_all_clocks(1h);
  EXPECT_TRUE(eventually([&] { return held->lost().stop_requested(); }));
  auto again = locks.acquire("stock", {.ttl = 1000ms, .wait = 60s});
  EXPECT_TRUE(again) << again.error().message();
}

// Both leases are lost at once, and their keys are removed. The first callback runs before the other holder
// is told.
TEST_F(GuardClockTest, ALeaseThatIsJustBeingLostIsDetachedWithoutValidity) {  // S1
  auto locks = manager(options());
  wait_until_ready(locks);
  auto one = locks.acquire("one", {.ttl = kMaxTtl, .wait = 30s});
  auto other = locks.acquire("other", {.ttl = kMaxTtl, .wait = 30s});
  ASSERT_TRUE(one && other);
  std::atomic<std::int64_t> validity = -1;
  const std::stop_callback on_lost(one->lost(), [&] { validity = other->detach().validity.count(); });
  step_all_clocks(1h);
  ASSERT_TRUE(eventually([&] { return validity >= 0; }));
  EXPECT_EQ(validity, 0);
}

}  // namespace
}  // namespace redlock::test
