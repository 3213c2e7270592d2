// redlock::Mutex with std::lock_guard and the like, and the errors that it throws.
#include "redlock/mutex.h"

#include <fcntl.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <filesystem>
#include <memory>
#include <mutex>
#include <system_error>
#include <thread>
#include <vector>

#include "tests/support/certificates.h"
#include "tests/support/five_masters.h"
#include "tests/support/thrown_by.h"

namespace redlock::test {
namespace {

class MutexTest : public FiveMasters {};

TEST_F(MutexTest, ALockGuardHoldsIt) {
  auto locks = manager();
  auto others = manager();
  Mutex mine(locks, "a");
  Mutex theirs(others, "a");
  {
    const std::lock_guard guard(mine);
    EXPECT_GT(mine.valid_for(), 0ms);
    EXPECT_FALSE(mine.lost().stop_requested());
    EXPECT_FALSE(theirs.try_lock());
    EXPECT_FALSE(theirs.try_lock_for(2s));
  }
  EXPECT_EQ(mine.valid_for(), 0ms);
  EXPECT_FALSE(mine.lost().stop_possible());
  std::unique_lock guard(theirs, 30s);
  EXPECT_TRUE(guard.owns_lock());
}

TEST_F(MutexTest, LockWaitsForALivingHolderBeyondItsTimeout) {
  auto locks = manager();
  auto others = manager();
  Mutex mine(locks, "a");
  Mutex theirs(others, "a", {.patience = 100ms});
  mine.lock();
  std::atomic<bool> has_it = false;
  std::thread waiter([&] {
    const std::lock_guard guard(theirs);
    has_it = true;
  });
  std::this_thread::sleep_for(500ms);
  EXPECT_FALSE(has_it);
  mine.unlock();
  waiter.join();
  EXPECT_TRUE(has_it);
}

TEST_F(MutexTest, AnUnlockOnAnotherThreadIsReported) {
  auto locks = manager();
  Mutex mutex(locks, "prices");
  const std::lock_guard held(mutex);
  const TempDirectory directory;
  const std::string errors = directory / "stderr";
  const int saved = ::dup(STDERR_FILENO);
  ::dup2(::creat(errors.c_str(), 0600), STDERR_FILENO);
  std::thread([&] { mutex.unlock(); }).join();
  const bool is_reported = eventually([&] { return std::filesystem::file_size(errors) > 0; });
  ::dup2(saved, STDERR_FILENO);
  EXPECT_TRUE(is_reported);
  EXPECT_GT(mutex.valid_for(), 0ms);
}

TEST_F(MutexTest, ThreadsShareOne) {
  auto locks = manager();
  Mutex mutex(locks, "a");
  int counter = 0;  // a plain int, which only the mutex protects
  std::vector<std::thread> threads;
  for (int i = 0; i < 4; ++i)
    threads.emplace_back([&] {
      for (int k = 0; k < 10; ++k) {
        const std::lock_guard guard(mutex);
        ++counter;
      }
    });
  for (auto& thread : threads) thread.join();
  EXPECT_EQ(counter, 40);
}

TEST_F(MutexTest, ScopedLocksInOppositeOrderDoNotDeadlock) {
  auto here = manager();
  auto there = manager();
  std::atomic<int> inside = 0;
  std::atomic<int> done = 0;
  const auto work = [&](const LockManager& locks, const char* first, const char* second) {
    Mutex one(locks, first);
    Mutex two(locks, second);
    for (int i = 0; i < 10; ++i) {
      const std::scoped_lock both(one, two);
      EXPECT_EQ(++inside, 1);
      std::this_thread::sleep_for(5ms);
      --inside;
      ++done;
    }
  };
  std::thread other([&] { work(there, "b", "a"); });
  work(here, "a", "b");
  other.join();
  EXPECT_EQ(done, 20);
}

TEST_F(MutexTest, UnlockAfterALossThrowsNothingAndKeepsTheNextHolder) {
  auto locks = manager();
  Mutex mutex(locks, "a", {.acquire = {.ttl = 300ms, .watchdog = false}});
  mutex.lock();
  ASSERT_TRUE(eventually([&] { return mutex.lost().stop_requested(); }));
  EXPECT_EQ(mutex.valid_for(), 0ms);
  std::atomic<bool> may_unlock = false;
  std::atomic<bool> has_it = false;
  std::atomic<bool> still_valid = false;
  std::thread next([&] {
    Mutex long_one(locks, "a");
    const std::lock_guard guard(long_one);
    has_it = true;
    while (!may_unlock) std::this_thread::sleep_for(2ms);
    still_valid = long_one.valid_for() > 0ms && on_majority("a");
  });
  ASSERT_TRUE(eventually([&] { return has_it.load(); }));
  EXPECT_NO_THROW(mutex.unlock());
  may_unlock = true;
  next.join();
  EXPECT_TRUE(still_valid);
  mutex.unlock();  // unlocking a mutex that is not locked does nothing
}

TEST_F(MutexTest, ThrowsIfTheNodesCannotBeReached) {
  auto quick = options();
  quick.min_node_timeout = 50ms;
  quick.connect_timeout = 200ms;
  for (int i = 0; i < 3; ++i) servers()[i].kill();
  auto locks = manager(quick);
  Mutex mutex(locks, "a", {.patience = 400ms});
  EXPECT_EQ(thrown_by([&] { mutex.lock(); }), ErrorCode::no_quorum);
  EXPECT_EQ(thrown_by([&] { mutex.try_lock(); }), ErrorCode::no_quorum);
  for (int i = 0; i < 3; ++i) servers()[i].start();
  EXPECT_TRUE(mutex.try_lock_for(30s));
  mutex.unlock();
}

TEST_F(MutexTest, ThrowsOnMisuseAndAfterTheManagersEnd) {
  auto locks = std::make_unique<LockManager>(manager());
  Mutex nameless(*locks, "");
  EXPECT_EQ(thrown_by([&] { nameless.lock(); }), ErrorCode::invalid);
  Mutex mutex(*locks, "a");
  mutex.lock();
  EXPECT_EQ(thrown_by([&] { mutex.lock(); }), std::errc::resource_deadlock_would_occur);
  EXPECT_FALSE(mutex.try_lock());
  locks.reset();
  EXPECT_TRUE(mutex.lost().stop_requested());
  EXPECT_NO_THROW(mutex.unlock());
  EXPECT_EQ(thrown_by([&] { mutex.lock(); }), ErrorCode::closed);
}

TEST_F(MutexTest, AStopTokenEndsLock) {
  auto locks = manager();
  auto others = manager();
  Mutex theirs(others, "a");
  const std::lock_guard guard(theirs);
  std::stop_source stop;
  Mutex mine(locks, "a", {.acquire = {.stop = stop.get_token()}});
  std::thread stopper([&] {
    std::this_thread::sleep_for(100ms);
    stop.request_stop();
  });
  EXPECT_EQ(thrown_by([&] { mine.lock(); }), ErrorCode::cancelled);
  stopper.join();
}

TEST_F(MutexTest, AcceptsAnyDurationAndClock) {
  auto locks = manager();
  Mutex mutex(locks, "a");
  EXPECT_TRUE(mutex.try_lock_for(std::chrono::hours::max()));
  mutex.unlock();
  EXPECT_TRUE(mutex.try_lock_for(std::chrono::duration<double>(20.5)));
  mutex.unlock();
  EXPECT_TRUE(mutex.try_lock_until(Clock::now() - 1s));
  mutex.unlock();
  EXPECT_TRUE(mutex.try_lock_until(std::chrono::system_clock::now() + 10s));
  mutex.unlock();
}

}  // namespace
}  // namespace redlock::test
