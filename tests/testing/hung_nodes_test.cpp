// World::hang(): calls take as long as with real nodes that hang. tests/lock/client/client_deadline_test.cpp
// has the same times for the real client.
#include <gtest/gtest.h>

#include <chrono>
#include <functional>
#include <optional>
#include <system_error>

#include "redlock/mutex.h"
#include "redlock/testing.h"

namespace redlock::testing {
namespace {

using namespace std::chrono_literals;

class HungNodes : public ::testing::Test {
 protected:
  HungNodes() { world.ignore_other_threads(); }
  std::chrono::milliseconds time_of(const std::function<void()>& call) {
    const auto began = world.now();
    call();
    return world.now() - began;
  }
  std::chrono::milliseconds time_to_fail(const AcquireOptions& options) {
    return time_of([&] { EXPECT_EQ(locks.try_acquire("a", options).error().code, ErrorCode::too_slow); });
  }

  World world;
  redlock::LockManager locks = world.manager({.max_ttl = 10h});
};

TEST_F(HungNodes, OnlyTheFirstTryWaitsUntilTheNodesAnswerAgain) {
  world.hang();
  EXPECT_EQ(time_to_fail({.try_timeout = 100ms}), 100ms);
  EXPECT_EQ(time_to_fail({.try_timeout = 100ms}), 0ms);
  EXPECT_EQ(time_to_fail({}), 7500ms);
  EXPECT_EQ(time_to_fail({}), 0ms);
  EXPECT_EQ(time_to_fail({.ttl = 10h}), 22500ms);
  world.restore();
  EXPECT_TRUE(locks.try_acquire("a"));
  world.hang();
  EXPECT_EQ(time_to_fail({}), 7500ms);
}

TEST_F(HungNodes, ATryRidesOutAStall) {
  auto other = world.manager();
  const auto holder = other.acquire("held");
  world.hang();
  std::optional<bool> granted;
  std::optional<ErrorCode> refused;
  ASSERT_TRUE(locks.acquire_async("free", {.wait = 0ms}, [&](auto lease) { granted = lease.has_value(); }));
  ASSERT_TRUE(locks.acquire_async("held", {.wait = 0ms}, [&](auto lease) { refused = lease.error().code; }));
  world.advance(2s);
  EXPECT_FALSE(granted || refused);
  world.restore();
  EXPECT_EQ(granted, true);
  EXPECT_EQ(refused, ErrorCode::contended);
}

TEST_F(HungNodes, AManagerKnowsItsOwnHolder) {
  const auto lease = locks.acquire("a");
  world.hang();
  EXPECT_EQ(time_of([&] { EXPECT_EQ(locks.try_acquire("a").error().code, ErrorCode::contended); }), 0ms);
  EXPECT_EQ(locks.acquire("a", {.wait = 1s}).error().code, ErrorCode::contended);
  EXPECT_EQ(locks.acquire("b", {.wait = 1s}).error().code, ErrorCode::too_slow);
}

TEST_F(HungNodes, AHolderWaitsForAFractionOfItsTtl) {
  auto lease = locks.acquire("a");
  auto endless = locks.acquire("b", {.ttl = 10h});
  world.hang();
  EXPECT_EQ(time_of([&] { EXPECT_EQ(lease->extend().error().code, ErrorCode::too_slow); }), 5s);
  EXPECT_EQ(time_of([&] { EXPECT_FALSE(lease->extend(1s)); }), 988ms) << "later votes would be useless";
  EXPECT_EQ(time_of([&] { EXPECT_EQ(lease->release(), Released::unknown); }), 2500ms);
  EXPECT_EQ(time_of([&] { EXPECT_FALSE(endless->extend()); }), 15s);
  EXPECT_EQ(time_of([&] { endless->release(); }), 7500ms);
}

TEST_F(HungNodes, AnUnlockReturnsPromptlyAndTakesEffectLater) {
  Mutex mutex(locks, "a");
  mutex.lock();
  world.hang();
  EXPECT_EQ(time_of([&] { mutex.unlock(); }), 50ms);
  EXPECT_TRUE(world.owner("a"));
  EXPECT_THROW(static_cast<void>(mutex.try_lock()), std::system_error);
  world.restore();
  EXPECT_FALSE(world.owner("a"));
}

}  // namespace
}  // namespace redlock::testing
