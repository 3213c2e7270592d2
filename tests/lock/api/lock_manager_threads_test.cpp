// One manager used by many threads: exclusion, order, limits, and its end while threads wait.
#include <gtest/gtest.h>

#include <algorithm>
#include <atomic>
#include <filesystem>
#include <fstream>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <system_error>
#include <vector>

#include "redlock/lock_manager.h"
#include "redlock/mutex.h"
#include "redlock/observer.h"
#include "tests/lock/api/latch.h"
#include "tests/support/five_masters.h"
#include "tests/support/timed.h"

namespace redlock::test {
namespace {

class LockManagerThreadsTest : public FiveMasters {};

TEST_F(LockManagerThreadsTest, HasOneHolderAtATime) {
  auto one = manager();
  auto two = manager();
  constexpr int kThreads = 8;
  constexpr int kRounds = 25;
  // Nothing but the lock protects the counter: with two holders at a time, increments get lost. Each access
  // is atomic, so that the test itself has no data race.
  std::atomic<int> counter{0};
  std::atomic<int> inside{0};
  {
    std::vector<std::jthread> threads;
    for (int t = 0; t < kThreads; ++t)
      threads.emplace_back([&, t] {
        auto& locks = t % 2 == 0 ? one : two;
        for (int i = 0; i < kRounds; ++i) {
          auto lease = locks.acquire("counter", {.wait = 120s});
          ASSERT_TRUE(lease) << lease.error().message();
          EXPECT_EQ(inside.fetch_add(1), 0);
          const int seen = counter.load();
          std::this_thread::yield();
          counter.store(seen + 1);
          inside.fetch_sub(1);
          lease->release();
        }
      });
  }
  EXPECT_EQ(counter.load(), kThreads * kRounds);
}

using LockManagerThreadsTimed = LockManagerThreadsTest;

// The nodes need longer for so many releases than they may be silent.
TEST_F(LockManagerThreadsTimed, TheEndReleasesThousandsOfLocks) {
  constexpr int kThreads = 10;
  constexpr int kEach = 600;
  auto quick = options();
  quick.min_node_timeout = 50ms;
  EXPECT_TRUE(in_time(40ms, [&] {
    bool has_all = true;
    {
      auto locks = manager(quick);
      std::vector<std::vector<Lease>> held(kThreads);
      std::vector<std::jthread> threads;
      for (int t = 0; t < kThreads; ++t)
        threads.emplace_back([&, t] {
          for (int i = 0; i < kEach; ++i)
            if (auto lease = locks.acquire(std::to_string(t * kEach + i), {.watchdog = false}))
              held[static_cast<std::size_t>(t)].push_back(std::move(*lease));
        });
      threads.clear();
      for (const auto& leases : held) has_all = has_all && std::ssize(leases) == kEach;
      LockManager(std::move(locks));  // ends before its leases
    }
    const auto left = servers().key_count();
    for (int i = 0; i < 5; ++i) servers()[i].command({"FLUSHALL"});
    return has_all && left == 0;
  }));
}

TEST_F(LockManagerThreadsTest, LocksOfDifferentNamesDoNotBlockEachOther) {
  auto locks = manager();
  constexpr int kThreads = 16;
  Latch all_hold(kThreads);
  std::vector<std::jthread> threads;
  for (int t = 0; t < kThreads; ++t)
    threads.emplace_back([&, t] {
      auto lease = locks.acquire("name" + std::to_string(t));
      EXPECT_TRUE(lease);
      all_hold.arrive_and_wait();  // never returns if a thread that waits for one lock blocks the others
      for (int i = 0; i < 20; ++i) EXPECT_TRUE(locks.acquire("other" + std::to_string(t)));
    });
}

TEST_F(LockManagerThreadsTest, TenThousandLocksLeaveNoKey) {
  auto locks = manager();
  constexpr int kThreads = 8;
  std::atomic<int> granted{0};
  {
    std::vector<std::jthread> threads;
    for (int t = 0; t < kThreads; ++t)
      threads.emplace_back([&, t] {
        for (int i = 0; i < 10'000 / kThreads; ++i) {
          // Every third call uses the same name, so that threads wait for each other. Some leases are
          // released by a call, the others by their destructor.
          const std::string name = i % 3 == 0 ? "shared" : std::to_string(t) + ":" + std::to_string(i);
          auto lease = locks.acquire(name, {.wait = 120s});
          ASSERT_TRUE(lease) << lease.error().message();
          ++granted;
          if (i % 3 == 1) lease->release();
        }
      });
  }
  EXPECT_EQ(granted.load(), 10'000);
  EXPECT_TRUE(eventually([] { return servers().key_count() == 0; })) << servers().key_count();
}

struct RequestCounter : Observer {
  void on_lock(const LockEvent& event) override {
    requests += event.kind == LockEventKind::requested ? 1 : 0;
  }
  std::atomic<int> requests = 0;
};

// Each thread starts when the call of the one before has reached the manager.
TEST_F(LockManagerThreadsTest, WaitersAreServedInTheOrderOfArrival) {
  constexpr int kWaiters = 7;
  const auto counter = std::make_shared<RequestCounter>();
  auto observed = options();
  observed.observer = counter;
  auto locks = manager(observed);
  std::vector<int> order;
  std::mutex mutex;
  auto lease = locks.acquire("line");
  ASSERT_TRUE(lease) << lease.error().message();
  std::vector<std::jthread> threads;
  for (int t = 0; t < kWaiters; ++t) {
    threads.emplace_back([&, t] {
      auto mine = locks.acquire("line", {.wait = 120s});
      ASSERT_TRUE(mine) << mine.error().message();
      const std::lock_guard lock(mutex);
      order.push_back(t);
    });
    EXPECT_TRUE(eventually([&] { return counter->requests == t + 2; }));
  }
  lease->release();
  threads.clear();
  EXPECT_EQ(order, (std::vector{0, 1, 2, 3, 4, 5, 6}));
}

TEST_F(LockManagerThreadsTest, CallersBeyondMaxWaitersPerNameAreRefused) {
  auto few = options();
  few.max_waiters_per_name = 2;
  auto locks = manager(few);
  auto lease = locks.acquire("full");
  ASSERT_TRUE(lease) << lease.error().message();
  std::atomic<int> overloaded{0};
  std::atomic<int> granted{0};
  {
    std::vector<std::jthread> threads;
    for (int t = 0; t < 5; ++t)
      threads.emplace_back([&] {
        auto mine = locks.acquire("full", {.wait = 120s});
        if (mine) {
          ++granted;
        } else {
          EXPECT_EQ(mine.error().code, ErrorCode::overloaded) << mine.error().message();
          ++overloaded;
        }
      });
    EXPECT_TRUE(eventually([&] { return overloaded.load() == 3; }));
    EXPECT_EQ(granted.load(), 0);
    // The limit of waiting calls holds for each name, so a call for another name is granted.
    EXPECT_TRUE(locks.try_acquire("empty"));
    lease->release();
  }
  EXPECT_EQ(granted.load(), 2);
}

TEST_F(LockManagerThreadsTest, DestroyingTheManagerEndsTheWaits) {
  auto other = manager();
  auto lease = other.acquire("held");
  ASSERT_TRUE(lease) << lease.error().message();
  std::optional<LockManager> locks(manager());
  constexpr int kThreads = 6;
  std::atomic<int> began{0};
  std::atomic<int> closed{0};
  {
    std::vector<std::jthread> threads;
    for (int t = 0; t < kThreads; ++t)
      threads.emplace_back([&] {
        ++began;
        auto mine = locks->acquire("held");
        ASSERT_FALSE(mine);
        EXPECT_EQ(mine.error().code, ErrorCode::closed) << mine.error().message();
        ++closed;
      });
    EXPECT_TRUE(eventually([&] { return began.load() == kThreads; }));
    // Give each thread time to enter its blocking call. The test cannot observe when that happens.
    std::this_thread::sleep_for(200ms);
    EXPECT_EQ(closed.load(), 0);
    locks.reset();
  }
  EXPECT_EQ(closed.load(), kThreads);
}

// The manager ends while threads lock mutexes. A lock that is granted at this moment is released again, and
// its holder must learn that. The threads may go on using their mutexes after the manager has ended.
TEST_F(LockManagerThreadsTest, EveryLeaseIsLostWhenTheManagerHasEnded) {
  constexpr int kThreads = 12;
  std::atomic<int> locked{0};
  std::atomic<int> not_lost{0};
  for (int round = 0; round < 40; ++round) {
    std::optional<LockManager> locks(manager());
    Latch begun(kThreads + 1);
    Latch ended(1);
    std::vector<std::jthread> threads;
    for (int t = 0; t < kThreads; ++t)
      threads.emplace_back([&, t] {
        std::vector<std::unique_ptr<Mutex>> mutexes;
        for (int i = 0; i < 200; ++i)
          mutexes.push_back(std::make_unique<Mutex>(*locks, std::to_string(t) + ":" + std::to_string(i)));
        begun.arrive_and_wait();
        std::size_t mine = 0;
        try {
          for (; mine < mutexes.size(); ++mine) mutexes[mine]->lock();
        } catch (const std::system_error&) {
          // The manager has ended, so lock() throws.
        }
        ended.wait();
        locked += static_cast<int>(mine);
        for (std::size_t i = 0; i < mine; ++i)
          if (!mutexes[i]->lost().stop_requested()) ++not_lost;
      });
    begun.arrive_and_wait();
    std::this_thread::sleep_for(std::chrono::microseconds(3000 + 97 * round));
    locks.reset();
    ended.count_down();
  }
  EXPECT_GT(locked.load(), 0);
  EXPECT_EQ(not_lost.load(), 0) << "of " << locked.load();
}

// Reads what an operator would see in /proc: the thread has a name, and blocks every signal that can be
// blocked.
TEST_F(LockManagerThreadsTest, TheLoopThreadHasANameAndBlocksSignals) {
  const auto loop_threads = [] {
    std::vector<std::string> masks;
    for (const auto& task : std::filesystem::directory_iterator("/proc/self/task")) {
      std::string line;
      std::ifstream status(task.path() / "status");
      bool ours = false;
      while (std::getline(status, line)) {
        if (line == "Name:\tredlock") ours = true;
        if (ours && line.rfind("SigBlk:\t", 0) == 0) masks.push_back(line.substr(8));
      }
    }
    return masks;
  };
  {
    auto locks = manager();
    ASSERT_TRUE(locks.acquire("a"));
    const auto masks = loop_threads();
    ASSERT_EQ(masks.size(), 1U);
    // The mask contains all signals except four. SIGKILL and SIGSTOP cannot be blocked, and the C library
    // reserves two.
    EXPECT_EQ(masks[0], "fffffffe7ffbfeff") << masks[0];
  }
  EXPECT_TRUE(eventually([&] { return loop_threads().empty(); }));
}

TEST_F(LockManagerThreadsTest, ThreadsThatCancelAndThreadsThatWaitMayShareAName) {
  auto locks = manager();
  std::atomic<int> granted{0};
  {
    std::vector<std::jthread> threads;
    for (int t = 0; t < 6; ++t)
      threads.emplace_back([&, t] {
        for (int i = 0; i < 60; ++i) {
          std::stop_source stop;
          std::jthread stopper;
          if (t % 2 == 0)
            stopper = std::jthread([&stop, i] {
              std::this_thread::sleep_for(std::chrono::microseconds(53 * (i % 20)));
              stop.request_stop();
            });
          auto lease = locks.acquire("mixed", {.wait = 120s, .stop = stop.get_token()});
          if (lease) ++granted;
          if (t % 2 == 1) {
            EXPECT_TRUE(lease) << lease.error().message();
          }
        }
      });
  }
  EXPECT_GE(granted.load(), 3 * 60);
  EXPECT_TRUE(eventually([] { return servers().key_count() == 0; })) << servers().key_count();
}

}  // namespace
}  // namespace redlock::test
