// Readers, writers and permits on five real servers.
#include "redlock/shared_mutex.h"

#include <gtest/gtest.h>

#include <atomic>
#include <future>
#include <mutex>
#include <shared_mutex>
#include <thread>
#include <vector>

#include "redlock/semaphore.h"
#include "tests/support/five_masters.h"
#include "tests/support/granted.h"
#include "tests/support/mentions.h"
#include "tests/support/substrings.h"

namespace redlock::test {
namespace {

class SharedLocks : public FiveMasters {
 protected:
  static LockManager manager(const ClientOptions& from = options()) { return FiveMasters::manager(from); }
  void TearDown() override {
    for (int i = 0; i < servers().size(); ++i)
      servers()[i].command({"DEL", "redlock:line:lock:a", "redlock:fence:lock:a"});
    FiveMasters::TearDown();
  }
  static std::string value(int node) { return servers()[node].command({"GET", "lock:a"}); }
};

TEST_F(SharedLocks, ManyReadOrOneWrites) {
  auto one = manager(), two = manager();
  SharedMutex here(one, "a"), there(two, "a");
  std::shared_lock reading(here);
  EXPECT_GT(here.valid_for(), 0ms);
  EXPECT_TRUE(std::async(std::launch::async, [&] { return std::shared_lock(here).owns_lock(); }).get())
      << "another thread of the same object";
  {
    const std::shared_lock also_reading(there);
    EXPECT_TRUE(also_reading);
    EXPECT_FALSE(std::async(std::launch::async, [&] { return there.try_lock(); }).get());
  }
  EXPECT_FALSE(there.try_lock());
  reading.unlock();
  EXPECT_TRUE(eventually([&] { return there.try_lock(); }));
  EXPECT_FALSE(here.try_lock_shared());
  there.unlock();
  EXPECT_TRUE(eventually([] { return copies("a") == 0; }));
}

TEST_F(SharedLocks, AThreadCannotLockTwice) {
  auto locks = manager();
  SharedMutex mutex(locks, "a");
  const std::shared_lock reading(mutex);
  EXPECT_THROW(mutex.lock(), std::system_error);
  EXPECT_THROW(mutex.lock_shared(), std::system_error);
  EXPECT_FALSE(mutex.try_lock_shared());
  EXPECT_FALSE(mutex.try_lock());
}

// A writer waits for the readers that came before it. Readers that come later wait for the writer, and then
// get the lock together.
TEST_F(SharedLocks, ReadersAndWritersTakeTurns) {
  auto one = manager(), two = manager(), three = manager(), four = manager();
  auto first = one.acquire_shared("a", {.wait = 60s});
  ASSERT_TRUE(first) << first.error().message();
  auto writer = std::async(std::launch::async, [&] { return two.acquire("a", {.wait = 60s}); });
  const auto queued = [](std::size_t count) {
    return eventually([count] {
      for (int i = 0; i < servers().size(); ++i)
        if (servers()[i].command({"GET", "redlock:line:lock:a"}).size() != 107 * (1 + count)) return false;
      return true;
    });
  };
  ASSERT_TRUE(queued(1));
  const auto refused = three.acquire_shared("a", {.wait = 0s});
  ASSERT_FALSE(refused);
  EXPECT_EQ(refused.error().code, ErrorCode::contended);
  auto second = std::async(std::launch::async, [&] { return three.acquire_shared("a", {.wait = 60s}); });
  auto third = std::async(std::launch::async, [&] { return four.acquire_shared("a", {.wait = 60s}); });
  ASSERT_TRUE(queued(3));
  first->release();
  auto writing = writer.get();
  ASSERT_TRUE(writing) << writing.error().message();
  EXPECT_EQ(second.wait_for(0s), std::future_status::timeout);
  writing->release();
  auto readers = std::pair{second.get(), third.get()};
  ASSERT_TRUE(readers.first && readers.second);
  EXPECT_GT(readers.first->valid_for(), 0ms);
  EXPECT_GT(readers.second->valid_for(), 0ms);
}

TEST_F(SharedLocks, ThreadsOfOneProcessTakeTurnsToo) {
  auto locks = manager();
  auto first = locks.acquire_shared("a", {.wait = 60s});
  ASSERT_TRUE(first) << first.error().message();
  auto writer = std::async(std::launch::async, [&] { return locks.acquire("a", {.wait = 60s}); });
  ASSERT_TRUE(eventually([] {
    for (int i = 0; i < servers().size(); ++i)
      if (servers()[i].command({"GET", "redlock:line:lock:a"}).size() <= 107) return false;
    return true;
  }));
  EXPECT_FALSE(granted(locks.acquire_shared("a", {.wait = 0s}))) << "a writer waits";
  auto second = std::async(std::launch::async, [&] { return locks.acquire_shared("a", {.wait = 60s}); });
  first->release();
  auto writing = writer.get();
  ASSERT_TRUE(writing) << writing.error().message();
  EXPECT_EQ(second.wait_for(0s), std::future_status::timeout);
  writing->release();
  EXPECT_TRUE(second.get());
}

// Readers overlap, so the lock is never free, and the writer may wait for longer than `patience`. That option
// limits only how long lock() waits for missing nodes. So the writer must keep its place in the queue, and
// get the lock.
TEST_F(SharedLocks, ReadersThatOverlapDoNotStarveAWriter) {
  std::atomic<bool> written{false};
  std::atomic<int> reading{0};
  std::vector<LockManager> managers;
  for (int i = 0; i < 4; ++i) managers.push_back(manager());
  std::vector<std::jthread> readers;
  for (int i = 0; i < 3; ++i)
    readers.emplace_back([&, i](const std::stop_token& stop) {
      SharedMutex mutex(managers[static_cast<std::size_t>(i)], "a");
      while (!written && !stop.stop_requested()) {
        const std::shared_lock lock(mutex);
        ++reading;
        // Keep the lock until another reader has it, too. No reader can join while the writer waits, so stop
        // after 600 ms.
        for (int waited = 0; waited < 60 && reading < 2; ++waited) std::this_thread::sleep_for(10ms);
        --reading;
      }
    });
  EXPECT_TRUE(eventually([&] { return reading > 0; }));
  SharedMutex mutex(managers[3], "a", {.patience = 100ms});
  mutex.lock();
  written = true;
  EXPECT_EQ(reading, 0);
  mutex.unlock();
}

TEST_F(SharedLocks, AReadersLeaseIsExtendedAndSurvivesRestarts) {
  auto one = manager(), two = manager();
  auto reading = one.acquire_shared("a", {.ttl = 3s, .wait = 60s});
  auto also = two.acquire_shared("a", {.ttl = 3s, .wait = 60s});
  ASSERT_TRUE(reading && also);
  for (const int node : {0, 1, 2}) {
    servers()[node].command({"DEL", "lock:a"});
    EXPECT_TRUE(eventually([&] {
      const auto holders = value(node);
      return has_substr(holders, reading->token().to_string()) &&
             has_substr(holders, also->token().to_string());
    })) << node;
  }
  EXPECT_FALSE(reading->lost().stop_requested());
  EXPECT_FALSE(also->lost().stop_requested());
}

TEST_F(SharedLocks, ADetachedShareIsAdoptedExtendedAndReleased) {
  auto one = manager(), two = manager();
  auto reading = one.acquire_shared("a", {.wait = 60s});
  auto also = one.acquire_shared("a", {.wait = 60s});
  ASSERT_TRUE(reading && also);
  auto adopted = two.adopt(reading->detach());
  ASSERT_TRUE(adopted) << adopted.error().message();
  EXPECT_TRUE(adopted->extend());
  EXPECT_FALSE(granted(two.try_acquire("a")));
  EXPECT_EQ(adopted->release(), Released::released);
  EXPECT_GT(also->valid_for(), 0ms);
  EXPECT_TRUE(also->extend()) << "its share is still there";
}

TEST_F(SharedLocks, AWritersFencingTokenIsAboveThoseOfAllReaders) {
  auto locks = manager();
  auto reading = locks.acquire_shared("a", {.wait = 60s, .fencing = true});
  auto also = locks.acquire_shared("a", {.wait = 60s, .fencing = true});
  ASSERT_TRUE(reading && also && reading->fencing_token() && also->fencing_token());
  const auto largest = std::max(*reading->fencing_token(), *also->fencing_token());
  reading->release();
  also->release();
  const auto writing = locks.acquire("a", {.wait = 60s, .fencing = true});
  ASSERT_TRUE(writing && writing->fencing_token());
  EXPECT_GT(*writing->fencing_token(), largest);
}

TEST_F(SharedLocks, AsManyAsThereArePermits) {
  constexpr int kPermits = 3;
  std::vector<LockManager> managers;
  for (int i = 0; i < 4; ++i) managers.push_back(manager());
  std::atomic<int> inside{0}, most{0}, done{0};
  std::vector<std::jthread> threads;
  for (int i = 0; i < 8; ++i)
    threads.emplace_back([&, i] {
      Semaphore imports(managers[static_cast<std::size_t>(i % 4)], "a", kPermits);
      for (int round = 0; round < 20; ++round) {
        imports.acquire();
        const int now = ++inside;
        EXPECT_LE(now, kPermits);
        for (int seen = most; now > seen && !most.compare_exchange_weak(seen, now);) continue;
        std::this_thread::sleep_for(1ms);
        --inside;
        imports.release();
        ++done;
      }
    });
  threads.clear();
  EXPECT_EQ(done, 160);
  EXPECT_GT(most, 1) << "permits are there to be used together";
  EXPECT_TRUE(eventually([] { return copies("a") == 0; }));
}

TEST_F(SharedLocks, ASemaphoreCountsWhatItHolds) {
  auto one = manager(), two = manager();
  Semaphore here(one, "a", 2), there(two, "a", 2), fewer(two, "a", 1);
  here.acquire();
  EXPECT_TRUE(here.try_acquire());
  EXPECT_EQ(here.held(), 2U);
  EXPECT_FALSE(there.try_acquire_for(1s));  // the nodes must refuse within this time
  std::jthread([&] { here.release(); }).join();
  EXPECT_EQ(here.held(), 1U);
  EXPECT_FALSE(fewer.try_acquire()) << "one is held, and it knows of one only";
  EXPECT_TRUE(eventually([&] { return there.try_acquire(); }));
  EXPECT_FALSE(granted(two.try_acquire("a"))) << "the whole lock needs all permits";
  here.release();
  here.release();
  EXPECT_EQ(here.held(), 0U);
}

TEST_F(SharedLocks, AWrongNumberOfPermitsIsReported) {
  auto locks = manager();
  for (const int permits : {0, -1, 1000}) {
    const auto lease = locks.acquire_permit("a", permits);
    ASSERT_FALSE(lease);
    EXPECT_EQ(lease.error().code, ErrorCode::invalid);
    EXPECT_TRUE(mentions(lease.error().message(), {"permits", std::to_string(permits), "1", "999"}));
  }
}

}  // namespace
}  // namespace redlock::test
