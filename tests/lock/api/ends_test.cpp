// Unusual ends: static objects are destroyed after main, a forked child uses its copies of leases and
// mutexes, and callbacks throw. docs/reference/library.md says what must hold.
#include <gtest/gtest.h>
#include <signal.h>
#include <sys/wait.h>
#include <unistd.h>

#include <atomic>
#include <csignal>
#include <exception>
#include <optional>
#include <stdexcept>
#include <stop_token>
#include <system_error>

#include "redlock/copyable_lease.h"
#include "redlock/mutex.h"
#include "redlock/recursive_mutex.h"
#include "tests/support/certificates.h"
#include "tests/support/five_masters.h"
#include "tests/support/own_loop.h"
#include "tests/support/program.h"
#include "tests/support/thrown_by.h"
#include "tests/support/timed.h"

namespace redlock::test {
namespace {

template <class Result>
bool is_closed(const Result& result) {
  return !result && result.error().code == ErrorCode::closed;
}

class EndsTest : public FiveMasters {
 protected:
  // Returns the exit code of a child process that runs `work`; -1 if it hangs or was killed.
  template <class Work>
  static int in_child(Work&& work) {
    const pid_t child = fork();
    if (child == 0) _exit(work());
    int status = 0;
    if (!eventually([&] { return waitpid(child, &status, WNOHANG) == child; })) {
      kill(child, SIGKILL);
      waitpid(child, &status, 0);
    }
    return WIFEXITED(status) ? WEXITSTATUS(status) : -1;
  }
  static std::vector<std::string> static_end(const std::string& how) {
    std::vector<std::string> arguments{REDLOCK_STATIC_END, how};
    for (const auto& url : servers().urls()) arguments.push_back(url);
    return arguments;
  }
};

// ---- static objects

TEST_F(EndsTest, StaticLeasesAndMutexesMayEndBeforeOrAfterTheirManager) {
  Program program(static_end("blocking"));
  EXPECT_EQ(program.wait(), 0) << program.output();
  EXPECT_EQ(program.output(), "");
  // The manager released all locks when it ended. Without that, the keys would outlive this wait, because
  // their ttl is longer.
  EXPECT_TRUE(eventually([] { return servers().key_count() == 0; }, 8s)) << servers().key_count();
}

// OpenSSL's own clean-up at the end of a process must not run before the leases are released.
TEST_F(EndsTest, StaticLeasesAreReleasedOverTlsToo) {
  const TempDirectory files;
  const CertificateAuthority ca("the authority", files / "ca.crt");
  const auto pair = ca.issue(files / "server", "IP:127.0.0.1");
  const auto port = free_port();
  RedisServer server({.durable = false,
                      .password = {},
                      .settings = {"tls-port " + std::to_string(port),
                                   "tls-cert-file " + pair.certificate_file, "tls-key-file " + pair.key_file,
                                   "tls-ca-cert-file " + ca.file(), "tls-auth-clients no"}});
  Program program({REDLOCK_STATIC_END, "blocking", "rediss://127.0.0.1:" + std::to_string(port)},
                  {"CA_FILE=" + ca.file()});
  EXPECT_EQ(program.wait(), 0) << program.output();
  EXPECT_EQ(program.output(), "");
  EXPECT_TRUE(eventually([&] { return server.key_count() == 0; }, 8s));
}

TEST_F(EndsTest, StaticAsyncClientsAndLeasesEndInAnyOrder) {
  Program program(static_end("async"));
  EXPECT_EQ(program.wait(), 0) << program.output();
  EXPECT_EQ(program.output(), "");
  // The loop of these leases no longer runs, so nothing releases them. The fixture waits until their keys
  // expire.
}

// ---- fork

TEST_F(EndsTest, AForkedChildLeavesTheParentsMutexAlone) {
  auto locks = manager();
  Mutex mutex(locks, "a");
  mutex.lock();
  EXPECT_EQ(in_child([&] {
              int faults = 0;
              if (mutex.valid_for() != 0ms) faults |= 1;
              mutex.unlock();
              try {
                mutex.lock();
                faults |= 2;
              } catch (const std::system_error& error) {
                if (error.code() != ErrorCode::closed) faults |= 4;
              }
              return faults;
            }),
            0);
  EXPECT_TRUE(eventually([] { return copies("a") == 5; }));
  EXPECT_GT(mutex.valid_for(), 0ms);
  EXPECT_FALSE(mutex.lost().stop_requested());
  mutex.unlock();
}

TEST_F(EndsTest, AForkedChildIsNotInsideTheParentsRecursiveMutex) {
  auto locks = manager();
  RecursiveMutex mutex(locks, "a");
  mutex.lock();
  mutex.lock();
  EXPECT_EQ(in_child([&] {
              int faults = 0;
              if (mutex.valid_for() != 0ms) faults |= 1;
              if (thrown_by([&] { mutex.lock(); }) != ErrorCode::lost) faults |= 2;
              mutex.unlock();
              if (thrown_by([&] { mutex.try_lock(); }) != ErrorCode::lost) faults |= 4;
              mutex.unlock();
              if (thrown_by([&] { mutex.lock(); }) != ErrorCode::closed) faults |= 8;
              return faults;
            }),
            0);
  EXPECT_TRUE(eventually([] { return copies("a") == 5; }));
  EXPECT_TRUE(mutex.try_lock());
  for (int i = 0; i < 3; ++i) {
    EXPECT_GT(mutex.valid_for(), 0ms);
    mutex.unlock();
  }
  EXPECT_EQ(mutex.valid_for(), 0ms);
}

TEST_F(EndsTest, AForkedChildLeavesTheParentsCopyableLeaseAlone) {
  auto locks = manager();
  auto lease = locks.acquire("a");
  ASSERT_TRUE(lease);
  CopyableLease lock(std::move(*lease));
  EXPECT_EQ(in_child([&] {
              const bool holds = lock.valid_for() != 0ms;
              return lock.release().release() != Released::unknown || holds ? 1 : 0;
            }),
            0);
  EXPECT_TRUE(eventually([] { return copies("a") == 5; }));
  EXPECT_GT(lock.valid_for(), 0ms);
}

TEST_F(EndsTest, AForkedChildLeavesTheParentsAsyncLeasesAlone) {
  OwnLoop loop;
  auto made = AsyncClient::create(loop, options());
  ASSERT_TRUE(made);
  std::optional<AsyncClient> client(std::move(*made));
  std::optional<AsyncLease> one, two, three;
  for (auto [name, into] : {std::pair{"a", &one}, std::pair{"b", &two}, std::pair{"c", &three}}) {
    ASSERT_TRUE(client->acquire(name, {}, [into = into](auto lease) { *into = std::move(*lease); }));
    ASSERT_TRUE(loop.run_until([into = into] { return into->has_value(); }));
  }
  // A lease is granted after three votes. Let the loop run until the other two nodes have its key, too.
  ASSERT_TRUE(loop.run_until([] { return servers().key_count() == 15; }));
  const auto lost = one->lost();
  EXPECT_EQ(in_child([&] {
              int faults = 0;
              const auto nobody = [](const auto&) { _exit(64); };
              if (one->valid_for() != 0ms || !one->lost().stop_requested()) faults |= 1;
              if (!is_closed(one->extend({}, nobody))) faults |= 2;
              if (!is_closed(client->acquire("d", {}, nobody))) faults |= 4;
              if (!is_closed(one->release(nobody))) faults |= 8;
              if (two->detach().validity != 0ms) faults |= 16;
              three.reset();
              client.reset();
              if (lost.stop_requested()) faults |= 32;
              return faults;
            }),
            0);
  bool extended = false;
  ASSERT_TRUE(one->extend({}, [&](const auto& left) { extended = left.has_value(); }));
  EXPECT_TRUE(loop.run_until([&] { return extended; }));
  for (const char* name : {"a", "b", "c"}) EXPECT_EQ(copies_after_all_answered(name), 5) << name;
  EXPECT_GT(three->valid_for(), 0ms);
  client.reset();
}

// ---- leases that were released or detached

// A callback blocks the loop until all leases have expired, so the loop cannot report their loss. Then the
// callback releases or detaches them. After that, the loop must not report a loss either. Returns false if
// the callback was not registered within the 100 ms of `blocker`, or the leases were lost before it ran.
bool released_on_the_loop(LockManager& locks) {
  const AcquireOptions brief{.ttl = 600ms, .watchdog = false};
  auto one = locks.acquire("a", brief), two = locks.acquire("b", brief), three = locks.acquire("c", brief);
  auto blocker = locks.acquire("blocker", {.ttl = 1s, .max_hold = 100ms});
  EXPECT_TRUE(blocker && one && two && three);
  if (!blocker || !one || !two || !three) return true;
  std::atomic<int> losses = 0;
  const auto count = [&] { ++losses; };
  const std::stop_callback on_one(one->lost(), count);
  const std::stop_callback on_two(two->lost(), count);
  const std::stop_callback on_three(three->lost(), count);
  std::optional<Lease> third(std::move(*three));
  std::atomic<bool> done = false;
  std::atomic<bool> kept = false;
  std::optional<Released> released;
  const auto here = std::this_thread::get_id();
  const std::stop_callback on_blocker(blocker->lost(), [&] {
    kept = std::this_thread::get_id() != here && losses == 0;
    while (third->valid_for() > 0ms || one->valid_for() > 0ms || two->valid_for() > 0ms)
      std::this_thread::sleep_for(1ms);
    released = one->release();
    two->detach();
    third.reset();
    done = true;
  });
  EXPECT_TRUE(eventually([&] { return done.load(); }));
  if (!kept) return false;
  EXPECT_EQ(released, Released::unknown);
  EXPECT_TRUE(locks.acquire("d"));  // this call shows that the loop runs again, and could report a loss
  EXPECT_EQ(losses.load(), 0);
  return true;
}

using EndsTimed = EndsTest;

TEST_F(EndsTimed, ALeaseReleasedOnTheLoopIsNotReportedLostAfterwards) {
  auto locks = manager();
  EXPECT_TRUE(in_time(90ms, [&] { return released_on_the_loop(locks); }));
}

bool detached_by_a_thread(LockManager& locks) {
  auto lease = locks.acquire("a", {.ttl = 600ms, .watchdog = false});
  auto blocker = locks.acquire("blocker", {.ttl = 1s, .max_hold = 100ms});
  EXPECT_TRUE(blocker && lease);
  if (!blocker || !lease) return true;
  const auto lost = lease->lost();
  const auto here = std::this_thread::get_id();
  std::atomic<bool> entered = false;
  std::atomic<bool> kept = false;
  std::atomic<bool> go_on = false;
  const std::stop_callback on_blocker(blocker->lost(), [&] {
    kept = std::this_thread::get_id() != here && !lost.stop_requested();
    entered = true;
    while (kept && !go_on) std::this_thread::sleep_for(1ms);
  });
  EXPECT_TRUE(eventually([&] { return entered.load(); }));
  if (!kept) return false;
  std::atomic<int> losses = 0;
  const std::stop_callback on_lost(lost, [&] { ++losses; });
  while (lease->valid_for() > 0ms) std::this_thread::sleep_for(1ms);
  EXPECT_EQ(lease->detach().validity, 0ms);
  go_on = true;
  EXPECT_TRUE(locks.acquire("d"));
  EXPECT_EQ(losses.load(), 0);
  return true;
}

TEST_F(EndsTimed, ALeaseDetachedByAThreadIsNotReportedLostAfterwards) {
  auto locks = manager();
  EXPECT_TRUE(in_time(90ms, [&] { return detached_by_a_thread(locks); }));
}

TEST_F(EndsTest, AnAsyncLeaseReleasedOrDetachedIsNotReportedLostAfterwards) {
  OwnLoop loop;
  auto made = AsyncClient::create(loop, options());
  ASSERT_TRUE(made);
  std::optional<AsyncClient> client(std::move(*made));
  std::optional<AsyncLease> one, two, three;
  for (auto [name, into] : {std::pair{"a", &one}, std::pair{"b", &two}, std::pair{"c", &three}}) {
    ASSERT_TRUE(client->acquire(name, {.ttl = 300ms, .watchdog = false},
                                [into = into](auto lease) { *into = std::move(*lease); }));
    ASSERT_TRUE(loop.run_until([into = into] { return into->has_value(); }));
  }
  int losses = 0;
  const auto count = [&] { ++losses; };
  const std::stop_callback on_one(one->lost(), count);
  const std::stop_callback on_two(two->lost(), count);
  const std::stop_callback on_three(three->lost(), count);
  while (three->valid_for() > 0ms) std::this_thread::sleep_for(1ms);
  std::this_thread::sleep_for(1ms);  // valid_for() rounds down
  std::optional<Released> result;
  ASSERT_TRUE(one->release([&](Released what) { result = what; }));
  two->detach();
  three.reset();
  EXPECT_TRUE(loop.run_until([&] { return result.has_value(); }));
  EXPECT_NE(result, Released::released);
  client.reset();
  loop.drain();
  EXPECT_EQ(losses, 0);
}

// ---- signals

volatile std::sig_atomic_t pipes = 0;

// A write to a unix socket raises SIGPIPE at once if the server has closed it. The client must prevent that.
TEST_F(EndsTest, WritingToABrokenConnectionRaisesNoSignal) {
  struct sigaction action {
  }, before{};
  action.sa_handler = [](int) { pipes = pipes + 1; };
  sigaction(SIGPIPE, &action, &before);
  {
    OwnLoop loop;
    RedisServer server({.durable = false, .password = {}, .settings = {}});
    auto single = options();
    single.nodes = {server.unix_url()};
    auto client = AsyncClient::create(loop, single);
    ASSERT_TRUE(client);
    int answers = 0;
    ASSERT_TRUE(client->acquire("a", {}, [&](const auto& lease) { answers += lease ? 1 : 0; }));
    ASSERT_TRUE(loop.run_until([&] { return answers == 1; }));
    server.kill();
    // The client writes this request before it detects that the server is gone. That write would raise
    // SIGPIPE.
    ASSERT_TRUE(client->acquire("b", {.wait = 0ms}, [&](const auto& lease) { answers += lease ? 0 : 1; }));
    ASSERT_TRUE(loop.run_until([&] { return answers == 2; }));
    const AsyncClient ends_here = std::move(*client);
  }
  sigaction(SIGPIPE, &before, nullptr);
  EXPECT_EQ(pipes, 0);
}

// ---- callbacks that throw

// If a callback throws, the process must end. For a stop callback, the C++ standard demands it. The callbacks
// of AsyncClient are called from C code, which exceptions must not cross.
[[noreturn]] void end_as_expected() {
  _exit(42);
}

TEST_F(EndsTest, ALostCallbackThatThrowsEndsTheProcess) {
  leaves_keys();
  EXPECT_EQ(in_child([] {
              std::set_terminate(end_as_expected);
              auto locks = manager();
              auto lease = locks.acquire("a", {.ttl = 1s, .max_hold = 50ms});
              if (!lease) return 1;
              const std::stop_callback on_lost(lease->lost(), [] { throw std::runtime_error("lost"); });
              std::this_thread::sleep_for(20s);
              return 2;
            }),
            42);
}

TEST_F(EndsTest, AnAsyncCallbackThatThrowsEndsTheProcess) {
  leaves_keys();
  EXPECT_EQ(in_child([] {
              std::set_terminate(end_as_expected);
              uv_loop_t loop;
              uv_loop_init(&loop);
              auto client = AsyncClient::create(&loop, options());
              if (!client || !client->acquire("a", {}, [](const auto&) { throw std::runtime_error("mine"); }))
                return 1;
              try {
                uv_run(&loop, UV_RUN_DEFAULT);
              } catch (const std::runtime_error&) {
                return 2;  // the exception crossed libuv's C code, so the loop can no longer be used
              }
              return 3;
            }),
            42);
}

}  // namespace
}  // namespace redlock::test
