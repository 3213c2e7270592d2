// While one thread at a time needs locks, it runs the manager's event loop itself
// (lock/api/blocking/loop_turns.h). The program must not notice: callbacks run on the loop thread, timers
// fire, and nobody depends on the thread of another call.
#include <gtest/gtest.h>
#include <pthread.h>
#include <uv.h>

#include <atomic>
#include <csignal>
#include <filesystem>
#include <fstream>
#include <mutex>
#include <optional>
#include <string>
#include <thread>

#include "lock/os/system.h"
#include "redlock/lock_manager.h"
#include "redlock/mutex.h"
#include "tests/support/five_masters.h"
#include "tests/support/granted.h"
#include "tests/support/thrown_by.h"
#include "tests/support/timed.h"

namespace {
thread_local long loop_runs = 0;  // how often this thread has run an event loop
}

// The linker sends the library's calls of uv_run() here; see CMakeLists.txt.
extern "C" int __real_uv_run(uv_loop_t* loop, uv_run_mode mode);
extern "C" int __wrap_uv_run(uv_loop_t* loop, uv_run_mode mode) {
  ++loop_runs;
  return __real_uv_run(loop, mode);
}

namespace redlock::test {
namespace {

// How often the loop threads of this process have slept.
long sleeps_of_loops() {
  long all = 0;
  for (const auto& thread : std::filesystem::directory_iterator("/proc/self/task")) {
    std::string word;
    std::ifstream name(thread.path() / "comm");
    name >> word;
    if (word != "redlock") continue;
    std::ifstream status(thread.path() / "status");
    while (status >> word && word != "voluntary_ctxt_switches:") {
    }
    long sleeps = 0;
    status >> sleeps;
    all += sleeps;
  }
  return all;
}

class LentLoopTest : public FiveMasters {
 protected:
  void SetUp() override {
    FiveMasters::SetUp();
    leaves_keys();  // an empty wait queue stays until its last entry would have expired
  }

  // Takes locks until this thread runs the loop. Returns false if that does not happen.
  static bool takes_over(LockManager& locks) {
    const long before = loop_runs;
    return eventually([&] {
      for (int i = 0; i < 10; ++i) {
        auto lease = locks.acquire("warm");
        if (!lease || lease->release() != Released::released) return false;
      }
      return loop_runs > before;
    });
  }
};

using LentLoopTimed = LentLoopTest;

// Each call would wake it otherwise. It looks every 10 ms, and takes the loop back if there was no call.
TEST_F(LentLoopTimed, TheLoopThreadSleepsWhileOneThreadAtATimeCalls) {
  constexpr int kLocks = 200;
  auto locks = manager();
  for (const bool released : {true, false}) {  // if not, the destructor of the lease does it
    EXPECT_TRUE(in_time(10ms, [&] {
      EXPECT_TRUE(takes_over(locks));
      const long before = sleeps_of_loops();
      const auto began = std::chrono::steady_clock::now();
      for (int i = 0; i < kLocks; ++i) {
        auto lease = locks.acquire("a");
        EXPECT_TRUE(lease && (!released || lease->release() == Released::released));
      }
      const auto looks = (std::chrono::steady_clock::now() - began) / 10ms;
      return sleeps_of_loops() - before - looks < kLocks / 2;
    }));
  }
  EXPECT_TRUE(eventually([] { return copies("a") == 0; }));  // without another call
}

// Otherwise the lease would depend on the CPU time of a thread that does not hold it.
TEST_F(LentLoopTest, TheLoopStaysOnItsThreadWhileAnotherLeaseIsHeld) {
  auto locks = manager();
  ASSERT_TRUE(takes_over(locks));
  auto held = locks.acquire("held");
  ASSERT_TRUE(held) << held.error().message();
  const long before = loop_runs;
  for (int i = 0; i < 200; ++i) EXPECT_TRUE(locks.acquire("a"));
  EXPECT_EQ(loop_runs, before);
}

TEST_F(LentLoopTest, CallbacksRunOnTheLoopsThread) {
  auto logs = options();
  std::atomic<std::thread::id> logged_on;
  logs.log = [&](LogLevel, std::string_view) { logged_on = std::this_thread::get_id(); };
  logs.log_level = LogLevel::info;
  auto locks = manager(logs);
  ASSERT_TRUE(takes_over(locks));
  auto lease = locks.acquire("a");
  ASSERT_TRUE(lease) << lease.error().message();
  std::atomic<std::thread::id> told_on;
  std::optional<ErrorCode> blocked;
  const std::stop_callback lost(lease->lost(), [&] {
    if (auto other = locks.acquire("b"); !other) blocked = other.error().code;
    told_on = std::this_thread::get_id();
  });
  for (int i = 0; i < 5; ++i) servers()[i].command({"SET", "lock:a", "of somebody else"});
  EXPECT_FALSE(lease->extend());
  EXPECT_TRUE(eventually([&] { return told_on.load() != std::thread::id(); }));
  EXPECT_NE(told_on.load(), std::this_thread::get_id());
  EXPECT_EQ(told_on.load(), logged_on.load());
  EXPECT_EQ(blocked, ErrorCode::wrong_thread);
}

// A holder may lock something while it extends its lease, and need the same in its callback.
TEST_F(LentLoopTest, ACallbackNeedsWhatTheHolderHasLocked) {
  auto locks = manager();
  for (int round = 0; round < 10; ++round) {
    if (round >= 5) {
      ASSERT_TRUE(takes_over(locks));
    }
    auto lease = locks.acquire("a");
    ASSERT_TRUE(lease) << lease.error().message();
    std::mutex mutex;
    std::atomic<bool> told{false};
    const std::stop_callback lost(lease->lost(), [&] {
      const std::scoped_lock guard(mutex);
      told = true;
    });
    for (int i = 0; i < 5; ++i) servers()[i].command({"SET", "lock:a", "of somebody else"});
    {
      const std::scoped_lock guard(mutex);
      EXPECT_FALSE(lease->extend());
    }
    EXPECT_TRUE(eventually([&] { return told.load(); }));
    for (int i = 0; i < 5; ++i) servers()[i].command({"DEL", "lock:a"});
  }
}

TEST_F(LentLoopTest, ALeaseEndsInTimeWhileNobodyCalls) {
  auto locks = manager();
  ASSERT_TRUE(takes_over(locks));
  auto lease = locks.acquire("a", {.max_hold = 200ms});
  ASSERT_TRUE(lease) << lease.error().message();
  std::atomic<bool> told{false};
  const std::stop_callback lost(lease->lost(), [&] { told = true; });
  EXPECT_TRUE(eventually([&] { return told.load(); }));
  EXPECT_EQ(lease->valid_for(), 0ms);
}

std::atomic<bool> stuck{false};

// A thread that waits for long leaves the loop to the loop thread. So others get locks even if that thread
// gets no CPU time; here a signal handler keeps it busy.
TEST_F(LentLoopTest, NobodyDependsOnAThreadThatWaits) {
  auto other = manager();
  std::signal(SIGUSR1, [](int) {
    while (stuck) ::usleep(1000);
  });
  auto locks = manager();
  EXPECT_TRUE(takes_over(locks));
  auto held = other.acquire("a");
  EXPECT_TRUE(held);
  std::jthread waits([&] { EXPECT_TRUE(locks.acquire("a")); });
  std::this_thread::sleep_for(200ms);
  stuck = true;
  ::pthread_kill(waits.native_handle(), SIGUSR1);
  EXPECT_TRUE(locks.acquire("b", {.wait = 30s}));
  stuck = false;
  held->release();
  waits.join();
  std::signal(SIGUSR1, SIG_DFL);
}

std::atomic<int> handlers_begun{0};
std::atomic<int> handlers_ended{0};
std::atomic<bool> served{false};

// A handler may call exit(), which waits for the loop. Here it waits for a lock of another thread, which
// needs the loop as well.
TEST_F(LentLoopTimed, SignalHandlersRunOnlyWhileTheThreadDoesNotRunTheLoop) {
  auto locks = manager();
  ASSERT_TRUE(takes_over(locks));
  std::signal(SIGUSR1, [](int) {
    ++handlers_begun;
    for (int i = 0; i < 300 && !served; ++i) ::usleep(1000);
    ++handlers_ended;
  });
  handlers_begun = handlers_ended = 0;
  constexpr int kSignals = 20;
  int in_vain = 0;
  std::atomic<bool> over{false};
  std::thread calls([&] {
    while (!over) EXPECT_TRUE(locks.acquire("a"));
  });
  for (int i = 0; i < kSignals; ++i) {
    std::this_thread::sleep_for(10ms);  // it runs the loop again
    served = false;
    ::pthread_kill(calls.native_handle(), SIGUSR1);
    EXPECT_TRUE(eventually([i] { return handlers_begun > i; }));
    EXPECT_TRUE(locks.acquire("b"));
    in_vain += handlers_ended > i ? 1 : 0;
    served = true;
    EXPECT_TRUE(eventually([i] { return handlers_ended > i; }));
  }
  over = true;
  calls.join();
  std::signal(SIGUSR1, SIG_DFL);
  EXPECT_LT(in_vain, kSignals / 4);  // a signal inside malloc() may keep the loop thread waiting, too
}

TEST_F(LentLoopTest, AReleasedLockIsHandedOver) {
  auto locks = manager();
  auto other = manager();
  ASSERT_TRUE(takes_over(locks));
  const auto begun = Clock::now();
  for (int i = 0; i < 5; ++i) {
    auto held = other.acquire("a");
    ASSERT_TRUE(held) << held.error().message();
    std::jthread waits([&] { EXPECT_TRUE(locks.acquire("a")); });
    std::this_thread::sleep_for(i * 5ms);
    held->release();
  }
  EXPECT_LT(Clock::now() - begun, 10s);  // the ttl
}

TEST_F(LentLoopTest, TheManagerEndsWhileAThreadWaits) {
  auto other = manager();
  auto held = other.acquire("a");
  ASSERT_TRUE(held) << held.error().message();
  for (int round = 0; round < 20; ++round) {
    std::optional<LockManager> locks(manager());
    ASSERT_TRUE(takes_over(*locks));
    Mutex mutex(*locks, "a");  // unlike the manager, it still exists if the thread calls late
    std::atomic<bool> calls{false};
    std::jthread waits([&] {
      calls = true;
      EXPECT_EQ(thrown_by([&] { mutex.lock(); }), ErrorCode::closed);
    });
    while (!calls) std::this_thread::yield();
    std::this_thread::sleep_for(round * 1ms);
    locks.reset();
  }
}

// pthread_cancel() must not end a thread that runs the loop.
TEST_F(LentLoopTest, AThreadIsNotCancelledInsideACall) {
  auto locks = manager();
  auto other = manager();
  ASSERT_TRUE(takes_over(locks));
  auto held = other.acquire("a");
  ASSERT_TRUE(held) << held.error().message();
  std::atomic<bool> granted{false};
  std::thread waits([&] {
    granted = test::granted(locks.acquire("a"));
    ::pthread_setcancelstate(PTHREAD_CANCEL_DISABLE, nullptr);
  });
  ::pthread_cancel(waits.native_handle());
  std::this_thread::sleep_for(20ms);
  held->release();
  waits.join();
  EXPECT_TRUE(granted);
}

void* stack_suffices(void* result) {
  *static_cast<bool*>(result) = os::has_stack_for_loop();
  return nullptr;
}

TEST(StackForLoop, IsMissingOnASmallThread) {
  EXPECT_TRUE(os::has_stack_for_loop());
  for (const std::size_t size : {std::size_t{128} << 10U, std::size_t{4} << 20U}) {
    pthread_attr_t attributes;
    pthread_attr_init(&attributes);
    ASSERT_EQ(pthread_attr_setstacksize(&attributes, size), 0);
    pthread_t thread{};
    bool suffices = false;
    ASSERT_EQ(pthread_create(&thread, &attributes, &stack_suffices, &suffices), 0);
    pthread_join(thread, nullptr);
    pthread_attr_destroy(&attributes);
    EXPECT_EQ(suffices, size > (std::size_t{1} << 20U));
  }
}

}  // namespace
}  // namespace redlock::test
