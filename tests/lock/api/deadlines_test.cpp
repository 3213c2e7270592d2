// How long calls take on real nodes of which a majority hangs, with default options (rules L10 and L13).
#include <gtest/gtest.h>

#include <atomic>
#include <future>
#include <thread>
#include <vector>

#include "redlock/lock_manager.h"
#include "redlock/mutex.h"
#include "tests/support/five_masters.h"
#include "tests/support/granted.h"
#include "tests/support/timed.h"

namespace redlock::test {
namespace {

class DeadlinesTimed : public FiveMasters {
 protected:
  // Its connections are open.
  static LockManager usual_manager() {
    LockManager locks = manager({.nodes = servers().urls(), .guard = {.enabled = false}});
    locks.acquire("warm-up").value().release();
    return locks;
  }
  static void hang() {
    for (int i = 0; i < 3; ++i) servers()[i].hang();
  }
  static void resume() {
    for (int i = 0; i < 3; ++i) servers()[i].resume();
  }
};

TEST_F(DeadlinesTimed, TriesBlameTheNodesAndThenFailAtOnceUntilTheseAnswer) {
  EXPECT_TRUE(in_time(100ms, [] {
    LockManager locks = usual_manager();
    const auto try_lock = [&] { return locks.try_acquire("a", {.try_timeout = 1s}); };
    hang();
    const auto began = Clock::now();
    std::vector<std::future<expected<Lease, Error>>> tries;
    while (tries.size() < 4) tries.push_back(std::async(std::launch::async, try_lock));
    for (auto& one : tries) EXPECT_NE(one.get().error().code, ErrorCode::contended);
    EXPECT_GE(Clock::now() - began, 990ms);
    for (int i = 0; i < 10; ++i) EXPECT_NE(try_lock().error().code, ErrorCode::contended);
    const auto took = Clock::now() - began;
    resume();
    EXPECT_TRUE(eventually([&] { return granted(try_lock()); }));
    return took < 3s;
  }));
}

TEST_F(DeadlinesTimed, AnUnlockDoesNotWaitForHungNodes) {
  EXPECT_TRUE(in_time(100ms, [] {
    const LockManager locks = usual_manager();
    Mutex mutex(locks, "a");
    mutex.lock();
    hang();
    const auto began = Clock::now();
    mutex.unlock();
    const auto took = Clock::now() - began;
    resume();
    EXPECT_TRUE(eventually([] { return copies("a") == 0; }, 5s)) << "sooner than the keys expire";
    return took < 1500ms;
  }));
}

TEST_F(DeadlinesTimed, AShortWaitAsksTheNodesAlthoughTheLoopIsLate) {
  EXPECT_TRUE(in_time(20ms, [] {
    std::atomic<bool> stalls = false;
    const auto log = [&](LogLevel, std::string_view) {
      if (stalls.exchange(false)) std::this_thread::sleep_for(40ms);
    };
    LockManager locks = manager(
        {.nodes = servers().urls(), .guard = {.enabled = false}, .log = log, .log_level = LogLevel::trace});
    const Lease held = locks.acquire("warm-up").value();
    stalls = true;
    const std::jthread other([&] { static_cast<void>(locks.try_acquire("other")); });
    while (stalls) std::this_thread::yield();
    const auto lease = locks.acquire("a", {.wait = 20ms});
    return lease || !lease.error().nodes.empty();
  }));
}

}  // namespace
}  // namespace redlock::test
