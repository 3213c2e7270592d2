// A holder learns that its lease has ended, and a client recovers, with default settings.
#include <gtest/gtest.h>

#include <array>
#include <future>
#include <thread>

#include "redlock/guard_admin.h"
#include "redlock/redlock.h"
#include "tests/support/granted.h"
#include "tests/support/redis_server.h"
#include "tests/support/relay.h"

namespace redlock::test {
namespace {

using namespace std::chrono_literals;

class LeaseEnd : public ::testing::Test {
 protected:
  void SetUp() override { ASSERT_TRUE(admin::init(options, {.force = true}).value().done); }

  RedisServer server{volatile_server()};
  ClientOptions options{.nodes = {server.url()}};
};

TEST_F(LeaseEnd, AskingForTheTokenReadsTheClockWhileTheLoopStandsStill) {
  auto manager = LockManager::create(options).value();
  const auto lease = manager.acquire("a", {.ttl = 1s}).value();
  Mutex mutex(manager, "b", {.acquire = {.ttl = 1s}});
  const std::lock_guard held(mutex);
  std::promise<void> resume;
  ASSERT_TRUE(
      manager.acquire_async("c", {}, [paused = resume.get_future().share()](auto) { paused.wait(); }));
  while (lease.valid_for() > 0ms || mutex.valid_for() > 0ms) std::this_thread::sleep_for(10ms);
  EXPECT_TRUE(lease.lost().stop_requested());
  EXPECT_TRUE(mutex.lost().stop_requested());
  resume.set_value();
}

TEST_F(LeaseEnd, EveryKindOfLeaseEndsIfItsKeyIsDeleted) {
  auto manager = LockManager::create(options).value();
  std::array leases{manager.acquire("a"), manager.acquire("b", {.fencing = true}),
                    manager.acquire_shared("c"), manager.acquire_permit("d", 2)};
  server.command({"DEL", "lock:a", "lock:b", "lock:c", "lock:d"});
  for (auto& lease : leases) {
    const auto extended = lease.value().extend();
    ASSERT_FALSE(extended) << lease->name();
    EXPECT_EQ(extended.error().code, ErrorCode::lost);
    EXPECT_NE(extended.error().detail.find("deleted"), std::string::npos) << extended.error();
  }
}

TEST_F(LeaseEnd, ClosingWaitsForAReleaseInTheBackground) {
  auto manager = std::optional(LockManager::create(options).value());
  Mutex mutex(*manager, "job", {.acquire = {.ttl = 30s}});
  mutex.lock();
  server.command({"CLIENT", "PAUSE", "1000"});  // it drops the requests of clients that disconnect meanwhile
  mutex.unlock();
  manager.reset();
  EXPECT_TRUE(LockManager::create(options).value().try_acquire("job"));
}

TEST_F(LeaseEnd, AUserWithoutTheAdoptionKeysCannotAdopt) {
  server.command({"ACL", "SETUSER", "default", "resetkeys", "~lock:*", "~redlock:[^a]*"});
  auto manager = LockManager::create(options).value();
  const Detached job = manager.acquire("job").value().detach();
  const auto adopted = manager.adopt(job);
  ASSERT_FALSE(adopted);
  EXPECT_EQ(adopted.error().code, ErrorCode::denied);
  EXPECT_NE(adopted.error().message().find("add ~redlock:adoption:*"), std::string::npos);
  EXPECT_EQ(std::ranges::count(admin::doctor(options).value(), "adoption-keys", &admin::Finding::id), 1);
}

TEST_F(LeaseEnd, AUserWithoutTheListOfNodesGetsNoLock) {
  server.command({"ACL", "SETUSER", "default", "resetkeys", "~lock:*", "~redlock:[^v]*"});
  const auto lease = LockManager::create(options).value().try_acquire("job");
  ASSERT_FALSE(lease);
  EXPECT_EQ(lease.error().code, ErrorCode::denied);
  EXPECT_NE(lease.error().message().find("redlock:voters"), std::string::npos) << lease.error();
}

// The outage ends just after a connection was opened, which may wait for its answer for eight seconds.
TEST_F(LeaseEnd, TriesSucceedSoonAfterAnOutage) {
  RedisServer hung(volatile_server());
  hung.hang();
  Relay balancer(server.port(), {});
  auto manager = LockManager::create({.nodes = {"127.0.0.1:" + std::to_string(balancer.port())}}).value();
  ASSERT_TRUE(manager.try_acquire("before"));
  balancer.lead_to(hung.port());
  balancer.fall_silent();
  while (balancer.accepted() < 3) {
    static_cast<void>(manager.try_acquire("during", {.try_timeout = 200ms}));
    std::this_thread::sleep_for(50ms);
  }
  std::this_thread::sleep_for(200ms);
  balancer.lead_to(server.port());
  const auto limit = std::chrono::steady_clock::now() + 6s;
  while (!granted(manager.try_acquire("after", {.try_timeout = 200ms}))) {
    ASSERT_LT(std::chrono::steady_clock::now(), limit);
    std::this_thread::sleep_for(50ms);
  }
}

}  // namespace
}  // namespace redlock::test
