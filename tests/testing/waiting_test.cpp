// When a waiting call moves the clock of a World itself, and when it must leave that to other threads.
#include <gtest/gtest.h>

#include <chrono>
#include <future>
#include <memory>
#include <string>
#include <thread>

#include "redlock/testing.h"
#include "tests/support/mentions.h"

namespace redlock::test {
namespace {

using namespace std::chrono_literals;
using ::testing::internal::CaptureStderr;
using ::testing::internal::GetCapturedStderr;

class WaitingInWorld : public ::testing::Test {
 protected:
  testing::World world_;
  LockManager rival_ = world_.manager();
  LockManager locks_ = world_.manager();
};

class WaitingAlone : public WaitingInWorld {
 protected:
#ifdef __SANITIZE_THREAD__
  WaitingAlone() {
    world_.ignore_other_threads();
  }  // the sanitizer has a thread of its own
#endif
};

TEST_F(WaitingAlone, ATimedWaitOnABusyLockEndsAtOnce) {
  const auto busy = rival_.acquire("a");
  CaptureStderr();
  const auto refused = locks_.acquire("a", {.wait = 1h});
  EXPECT_EQ(GetCapturedStderr(), "");
  EXPECT_EQ(refused.error().code, ErrorCode::contended);
  EXPECT_EQ(world_.now(), 1h);
  EXPECT_GT(busy->valid_for(), 0ms);
}

TEST_F(WaitingAlone, AManagersOwnThreadDoesNotCount) {
  ASSERT_TRUE(locks_.acquire_async("b", {}, [](auto) {}));
  const auto busy = rival_.acquire("a");
  EXPECT_EQ(locks_.acquire("a", {.wait = 1h}).error().code, ErrorCode::contended);
}

TEST_F(WaitingAlone, TheClockStopsWhenTheLockBecomesFree) {
  const auto expires = rival_.acquire("a", {.ttl = 10s, .watchdog = false});
  EXPECT_TRUE(locks_.acquire("a", {.wait = 1h}));
  EXPECT_EQ(world_.now(), 9898ms);
  EXPECT_TRUE(expires->lost().stop_requested());
  rival_.acquire("a", {.ttl = 20s})->detach();
  EXPECT_TRUE(locks_.acquire("a", {.min_hold = 30s}));
  EXPECT_TRUE(locks_.acquire("a"));
  EXPECT_EQ(world_.now(), 9898ms + 20s + 30s);
}

TEST_F(WaitingAlone, ATimedWaitInAnOutageGetsItsError) {
  const auto held = locks_.acquire("b");
  world_.cut_off(ErrorCode::settling);
  EXPECT_EQ(locks_.acquire("a", {.wait = 1min}).error().code, ErrorCode::settling);
  EXPECT_TRUE(held->lost().stop_requested());
}

TEST_F(WaitingAlone, AnEndlessWaitFailsAndNamesItsLock) {
  const auto busy = rival_.acquire("stock:42");
  for (const AcquireOptions& options : {AcquireOptions{}, AcquireOptions{.wait = 10000h}}) {
    CaptureStderr();
    const auto refused = locks_.acquire("stock:42", options);
    EXPECT_TRUE(mentions(GetCapturedStderr(), {"stock:42"}));
    EXPECT_EQ(refused.error().code, ErrorCode::cancelled);
  }
  EXPECT_EQ(world_.now(), 0ms);
  world_.cut_off();
  EXPECT_EQ(locks_.acquire("free").error().code, ErrorCode::cancelled);
  EXPECT_EQ(world_.waiting("free"), 0U);
}

TEST_F(WaitingInWorld, AnotherThreadMayFreeTheLockBeforeItEverUsesTheWorld) {
  auto busy = rival_.acquire("a");
  const std::jthread holder([&] {
    std::this_thread::sleep_for(200ms);
    busy->release();
  });
  EXPECT_TRUE(locks_.acquire("a", {.wait = 1h}));
  EXPECT_EQ(world_.now(), 0ms);
}

TEST_F(WaitingInWorld, OtherThreadsCanBeIgnored) {
  const auto busy = rival_.acquire("a");
  world_.ignore_other_threads();
  auto refused = std::async(std::launch::async, [&] { return locks_.acquire("a", {.wait = 1h}); });
  EXPECT_EQ(refused.get().error().code, ErrorCode::contended);
}

TEST_F(WaitingInWorld, AnIdleTestIsToldWhatWaitsAndItsClockFollowsRealTime) {
  auto busy = rival_.acquire_all({"brief", "long", "endless"});
  CaptureStderr();
  auto patient = std::async(std::launch::async, [&] { return locks_.acquire("long", {.wait = 1h}); });
  auto endless = std::async(std::launch::async, [&] { return locks_.acquire("endless"); });
  while (world_.waiting("long") + world_.waiting("endless") < 2) std::this_thread::yield();
  EXPECT_EQ(locks_.acquire("brief", {.wait = 1s}).error().code, ErrorCode::contended);
  EXPECT_TRUE(mentions(GetCapturedStderr(), {"brief", "long", "endless"}));
  EXPECT_EQ(world_.now(), 1s);
  busy->release();
  EXPECT_TRUE(patient.get());
  EXPECT_TRUE(endless.get());
}

TEST_F(WaitingInWorld, ANonBlockingCallTimesOutEvenIfNobodyMovesTheClock) {
  const auto busy = rival_.acquire("stock:42");
  const auto code = std::make_shared<std::promise<ErrorCode>>();
  auto result = code->get_future();
  CaptureStderr();
  EXPECT_TRUE(locks_.acquire_async("stock:42", {.wait = 1s},
                                   [code](auto lease) { code->set_value(lease.error().code); }));
  EXPECT_EQ(result.get(), ErrorCode::contended);
  EXPECT_TRUE(mentions(GetCapturedStderr(), {"stock:42"}));
}

}  // namespace
}  // namespace redlock::test
