// A mutex that its holder may lock again. The tests check who counts as the holder, which requests the nodes
// get, and what holds after the lease was lost. ends_test.cpp tests the mutex after a fork.
#include "redlock/recursive_mutex.h"

#include <gtest/gtest.h>

#include <atomic>
#include <functional>
#include <memory>
#include <mutex>
#include <string>
#include <thread>
#include <vector>

#include "tests/support/five_masters.h"
#include "tests/support/thrown_by.h"

namespace redlock::test {
namespace {

class RecursiveMutexTest : public FiveMasters {
 protected:
  // How many SET commands all nodes have executed since they were started. An attempt to lock sends one to
  // each node.
  static int sets() {
    int sum = 0;
    for (int i = 0; i < servers().size(); ++i) {
      const auto stats = servers()[i].command({"INFO", "commandstats"});
      const std::string line = "cmdstat_set:calls=";
      const auto at = stats.find(line);
      if (at != std::string::npos) sum += std::stoi(stats.substr(at + line.size()));
    }
    return sum;
  }
  // Returns what `call` returns in a thread of its own.
  static bool in_another_thread(const std::function<bool()>& call) {
    bool result = false;
    std::thread([&] { result = call(); }).join();
    return result;
  }
  // Ends the lease of the calling thread: its next extension finds another owner on all nodes. The lock is
  // free afterwards.
  static bool lose(const RecursiveMutex& mutex) {
    for (int i = 0; i < 5; ++i) servers()[i].command({"SET", "lock:a", "another"});
    const bool lost = eventually([&] { return mutex.lost().stop_requested(); });
    for (int i = 0; i < 5; ++i) servers()[i].command({"DEL", "lock:a"});
    return lost;
  }
  // The ttl is short, because a holder learns of another owner only at its next extension, after a third of
  // the ttl.
  static MutexOptions brief() { return {.acquire = {.ttl = 3s}}; }
};

TEST_F(RecursiveMutexTest, TheHolderLocksItAgainWithoutTheNodes) {
  auto locks = manager();
  RecursiveMutex mutex(locks, "a", {.acquire = {.ttl = 30s, .watchdog = false}});
  const int before = sets();
  mutex.lock();
  ASSERT_TRUE(eventually([&] { return sets() == before + 5; }));
  // Hung nodes answer nothing. So a call that needed them would fail.
  for (int i = 0; i < 5; ++i) servers()[i].hang();
  for (int i = 0; i < 10; ++i) {
    mutex.lock();
    EXPECT_TRUE(mutex.try_lock());
    EXPECT_TRUE(mutex.try_lock_for(0s));
    EXPECT_TRUE(mutex.try_lock_until(Clock::now() + 30s));
  }
  for (int i = 0; i < 40; ++i) mutex.unlock();
  EXPECT_GT(mutex.valid_for(), 0ms);
  for (int i = 0; i < 5; ++i) servers()[i].resume();
  EXPECT_EQ(sets(), before + 5);
  mutex.unlock();
  EXPECT_EQ(mutex.valid_for(), 0ms);
  mutex.lock();
  EXPECT_TRUE(eventually([&] { return sets() == before + 10; }));
  mutex.unlock();
}

TEST_F(RecursiveMutexTest, OthersGetItAfterAsManyUnlocksAsLocks) {
  auto here = manager();
  auto there = manager();
  RecursiveMutex mutex(here, "a");
  RecursiveMutex same_name(here, "a");
  RecursiveMutex elsewhere(there, "a");
  std::atomic<int> depth = 0;
  for (int i = 0; i < 3; ++i) {
    mutex.lock();
    ++depth;
  }
  EXPECT_FALSE(in_another_thread([&] { return mutex.try_lock(); }));
  EXPECT_FALSE(in_another_thread([&] { return mutex.try_lock_for(50ms); }));
  EXPECT_FALSE(same_name.try_lock());
  EXPECT_FALSE(elsewhere.try_lock_for(1s));  // the nodes must refuse within this time

  std::atomic<int> depth_when_locked = -1;
  std::atomic<bool> waits = false;
  std::thread waiter([&] {
    waits = true;
    const std::lock_guard guard(mutex);
    depth_when_locked = depth.load();
  });
  ASSERT_TRUE(eventually([&] { return waits.load(); }));
  for (int i = 0; i < 3; ++i) {
    EXPECT_GT(mutex.valid_for(), 0ms);
    EXPECT_FALSE(elsewhere.try_lock());
    --depth;
    mutex.unlock();
  }
  waiter.join();
  EXPECT_EQ(depth_when_locked, 0);
  EXPECT_TRUE(elsewhere.try_lock_for(30s));
  elsewhere.unlock();
}

TEST_F(RecursiveMutexTest, ProtectsDataInRecursiveFunctions) {
  auto locks = manager();
  RecursiveMutex mutex(locks, "a");
  int counter = 0;  // a plain int, which only the mutex protects
  const std::function<void(int)> count = [&](int levels) {
    const std::lock_guard guard(mutex);
    if (levels > 1) count(levels - 1);
    ++counter;
  };
  std::vector<std::thread> threads;
  for (int i = 0; i < 4; ++i)
    threads.emplace_back([&] {
      for (int k = 0; k < 10; ++k) count(3);
    });
  for (auto& thread : threads) thread.join();
  EXPECT_EQ(counter, 4 * 10 * 3);
}

TEST_F(RecursiveMutexTest, UnlockByAThreadThatDoesNotHoldItDoesNothing) {
  auto locks = manager();
  auto others = manager();
  RecursiveMutex mutex(locks, "a");
  RecursiveMutex theirs(others, "a");
  mutex.unlock();
  mutex.lock();
  mutex.lock();
  std::thread([&] {
    EXPECT_EQ(mutex.valid_for(), 0ms);
    EXPECT_FALSE(mutex.try_lock());
    for (int i = 0; i < 3; ++i) mutex.unlock();
  }).join();
  mutex.unlock();
  EXPECT_GT(mutex.valid_for(), 0ms);
  EXPECT_FALSE(theirs.try_lock());
  mutex.unlock();
  EXPECT_EQ(mutex.valid_for(), 0ms);
}

// ---- a lease that is lost while the mutex is locked

TEST_F(RecursiveMutexTest, AfterALossItCannotBeLockedUntilTheOutermostScopeHasEnded) {
  auto locks = manager();
  RecursiveMutex mutex(locks, "a", brief());
  {
    const std::lock_guard outer(mutex);
    {
      const std::lock_guard inner(mutex);
      ASSERT_TRUE(lose(mutex));
      EXPECT_EQ(thrown_by([&] { mutex.lock(); }), ErrorCode::lost);
      EXPECT_EQ(thrown_by([&] { mutex.try_lock(); }), ErrorCode::lost);
      EXPECT_EQ(thrown_by([&] { mutex.try_lock_for(30s); }), ErrorCode::lost);
    }
    EXPECT_EQ(thrown_by([&] { const std::lock_guard inner(mutex); }), ErrorCode::lost);
    EXPECT_TRUE(mutex.lost().stop_requested());
    EXPECT_EQ(mutex.valid_for(), 0ms);
  }
  EXPECT_FALSE(mutex.lost().stop_possible());
  const std::lock_guard anew(mutex);
  EXPECT_GT(mutex.valid_for(), 0ms);
  EXPECT_FALSE(mutex.lost().stop_requested());
}

TEST_F(RecursiveMutexTest, UnlocksAfterALossKeepTheNextHolder) {
  auto locks = manager();
  RecursiveMutex mutex(locks, "a", brief());
  mutex.lock();
  mutex.lock();
  ASSERT_TRUE(lose(mutex));
  std::atomic<bool> inside = false;
  std::atomic<bool> unlocked = false;
  std::thread next([&] {
    mutex.lock();
    mutex.lock();
    inside = true;
    while (!unlocked) std::this_thread::sleep_for(2ms);
    EXPECT_GT(mutex.valid_for(), 0ms);
    EXPECT_TRUE(on_majority("a"));
    mutex.unlock();
    EXPECT_GT(mutex.valid_for(), 0ms);
    mutex.unlock();
    EXPECT_EQ(mutex.valid_for(), 0ms);
  });
  EXPECT_TRUE(eventually([&] { return inside.load(); }));
  mutex.unlock();
  mutex.unlock();
  unlocked = true;
  next.join();
}

TEST_F(RecursiveMutexTest, IsLostWhenTheManagerEnds) {
  auto locks = std::make_unique<LockManager>(manager());
  RecursiveMutex mutex(*locks, "a");
  mutex.lock();
  mutex.lock();
  locks.reset();
  EXPECT_TRUE(mutex.lost().stop_requested());
  EXPECT_EQ(thrown_by([&] { mutex.lock(); }), ErrorCode::lost);
  mutex.unlock();
  EXPECT_EQ(thrown_by([&] { mutex.lock(); }), ErrorCode::lost);
  mutex.unlock();
  EXPECT_EQ(thrown_by([&] { mutex.lock(); }), ErrorCode::closed);
}

// ---- with the standard library, and the options of Mutex

TEST_F(RecursiveMutexTest, WorksWithTheStandardGuards) {
  auto here = manager();
  auto there = manager();
  RecursiveMutex one(here, "a");
  RecursiveMutex two(here, "b");
  RecursiveMutex theirs(there, "a");
  {
    const std::scoped_lock both(one, two);
    const std::scoped_lock again(two, one);
    std::unique_lock third(one, 0s);
    EXPECT_TRUE(third.owns_lock());
    EXPECT_FALSE(std::unique_lock(theirs, 1s).owns_lock());
    third.unlock();
    EXPECT_GT(one.valid_for(), 0ms);
    EXPECT_GT(two.valid_for(), 0ms);
  }
  EXPECT_EQ(one.valid_for(), 0ms);
  EXPECT_EQ(two.valid_for(), 0ms);
  const std::unique_lock guard(theirs, 30s);
  EXPECT_TRUE(guard.owns_lock());
  // Locking a mutex with an empty name throws. std::scoped_lock must then unlock the first mutex.
  RecursiveMutex nameless(here, "");
  EXPECT_EQ(thrown_by([&] { const std::scoped_lock both(two, nameless); }), ErrorCode::invalid);
  EXPECT_EQ(two.valid_for(), 0ms);
}

TEST_F(RecursiveMutexTest, AStopTokenEndsLock) {
  auto locks = manager();
  auto others = manager();
  RecursiveMutex theirs(others, "a");
  const std::lock_guard guard(theirs);
  std::stop_source stop;
  RecursiveMutex mine(locks, "a", {.acquire = {.stop = stop.get_token()}});
  std::thread stopper([&] { stop.request_stop(); });
  EXPECT_EQ(thrown_by([&] { mine.lock(); }), ErrorCode::cancelled);
  stopper.join();
}

TEST_F(RecursiveMutexTest, KeepsItsFencingTokenInAllScopes) {
  auto locks = manager();
  RecursiveMutex mutex(locks, "a", {.acquire = {.fencing = true}});
  EXPECT_FALSE(mutex.fencing_token());
  mutex.lock();
  const auto first = mutex.fencing_token();
  EXPECT_TRUE(first);
  mutex.lock();
  EXPECT_EQ(mutex.fencing_token(), first);
  mutex.unlock();
  mutex.unlock();
  const std::lock_guard next(mutex);
  EXPECT_GT(mutex.fencing_token(), first);
  leaves_keys();  // the counters of the fencing tokens
}

}  // namespace
}  // namespace redlock::test
