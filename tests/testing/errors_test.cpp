// The details of the errors and losses in a World, and its quarantine.
#include <gtest/gtest.h>

#include <chrono>
#include <mutex>
#include <optional>
#include <string>
#include <system_error>

#include "redlock/mutex.h"
#include "redlock/testing.h"
#include "tests/support/mentions.h"

namespace redlock::test {
namespace {

using namespace std::chrono_literals;

class ErrorsInWorld : public ::testing::Test {
 protected:
  ErrorsInWorld() { world_.ignore_other_threads(); }

  testing::World world_;
  LockManager rival_ = world_.manager();
  LockManager locks_ = world_.manager({.max_waiters_per_name = 1});
};

TEST_F(ErrorsInWorld, AnAcquisitionNamesItsLock) {
  const auto busy = rival_.acquire("order:7");
  EXPECT_TRUE(mentions(locks_.try_acquire("order:7").error().message(), {"order:7"}));
  EXPECT_EQ(locks_.acquire("order:7", {.ttl = 1h}).error().lock, "order:7");
  std::string named;
  ASSERT_TRUE(locks_.acquire_shared_async("order:7", {.wait = 0s},
                                          [&](auto result) { named = result.error().lock; }));
  EXPECT_EQ(named, "order:7");
}

TEST_F(ErrorsInWorld, SeveralLocksNameTheBusyOneOnceAndGiveItsTime) {
  const auto busy = rival_.acquire("order:7", {.ttl = 5s, .watchdog = false});
  const Error error = locks_.acquire_all({"a", "order:7"}, {.wait = 1s}).error();
  EXPECT_EQ(error.lock, "order:7");
  EXPECT_EQ(error.detail, "'order:7'");
  EXPECT_EQ(error.time_left, 4s);
  EXPECT_EQ(error.message().find("order:7"), error.message().rfind("order:7"));
}

TEST_F(ErrorsInWorld, TheLimitOfWaitersIsNamedAndSparesCallsForSeveralLocks) {
  const auto busy = rival_.acquire("a");
  ASSERT_TRUE(locks_.acquire_async("a", {}, [](auto) {}));
  EXPECT_TRUE(mentions(locks_.acquire("a").error().detail, {"max_waiters_per_name"}));
  EXPECT_EQ(locks_.acquire_all({"a", "b"}, {.wait = 1s}).error().code, ErrorCode::contended);
}

TEST_F(ErrorsInWorld, ALeaseTellsWhyItWasLost) {
  const auto limited = locks_.acquire("limited", {.max_hold = 1s});
  const auto unwatched = locks_.acquire("unwatched", {.ttl = 1s, .watchdog = false});
  const auto cut_off = locks_.acquire("cut off", {.ttl = 2s});
  const auto closed = locks_.acquire("closed");
  world_.cut_off();
  world_.advance(2s);
  EXPECT_FALSE(closed->why_lost());
  EXPECT_FALSE(Lease().why_lost());
  locks_ = world_.manager();
  EXPECT_TRUE(mentions(limited->why_lost().value().message(), {"limited", "max_hold"}));
  EXPECT_TRUE(mentions(unwatched->why_lost().value().message(), {"expired", "watchdog"}));
  EXPECT_TRUE(mentions(cut_off->why_lost().value().message(), {"no_quorum"}));
  EXPECT_TRUE(mentions(closed->why_lost().value().message(), {"destroyed"}));
}

TEST_F(ErrorsInWorld, AQuarantineReportsItsRemainingTimeAndEndsByItself) {
  auto released = rival_.acquire("released");
  const auto kept = rival_.acquire("kept");
  world_.quarantine();
  EXPECT_EQ(released->release(), Released::released);
  const Error error = locks_.acquire("a", {.wait = 12s}).error();
  EXPECT_EQ(error.code, ErrorCode::settling);
  EXPECT_EQ(error.time_left, 18s);
  EXPECT_TRUE(kept->why_lost());
  const auto lease = locks_.acquire("a");
  EXPECT_TRUE(lease);
  EXPECT_EQ(world_.now(), 30s);
}

TEST_F(ErrorsInWorld, OnlyAMutexWithLittlePatienceFailsInAQuarantine) {
  world_.quarantine();
  EXPECT_THROW(Mutex(locks_, "a", {.patience = 2s}).lock(), std::system_error);
  Mutex mutex(locks_, "a");
  const std::lock_guard held(mutex);
  EXPECT_EQ(world_.now(), 30s);
}

TEST_F(ErrorsInWorld, TheLongestQuarantineDoesNotEndAtOnce) {
  world_.quarantine(std::chrono::milliseconds::max());
  const auto lease = locks_.acquire("a", {.wait = 1h});
  ASSERT_FALSE(lease);
  EXPECT_GT(lease.error().time_left, 24h);
}

TEST_F(ErrorsInWorld, AnOutageThatReplacesAQuarantineDoesNotEndWithIt) {
  world_.quarantine(1s);
  world_.cut_off();
  EXPECT_EQ(locks_.acquire("a", {.wait = 1min}).error().code, ErrorCode::no_quorum);
}

}  // namespace
}  // namespace redlock::test
