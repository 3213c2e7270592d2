// Uses of the API that look right to a newcomer must work, or say why they do not.
#include <fcntl.h>
#include <gtest/gtest.h>
#include <poll.h>
#include <unistd.h>
#include <uv.h>

#include <array>
#include <atomic>
#include <future>
#include <stdexcept>

#include "redlock/admin.h"
#include "redlock/async_client.h"
#include "redlock/guard_admin.h"
#include "redlock/redlock.h"
#include "tests/support/five_masters.h"
#include "tests/support/mentions.h"

namespace redlock::test {
namespace {

class MisuseTest : public FiveMasters {};

template <class Lock>
std::stop_token lost_on_another_thread(const Lock& lock) {
  return std::async(std::launch::async, [&] { return lock.lost(); }).get();
}

TEST_F(MisuseTest, EveryWrapperReportsALossToOtherThreads) {
  std::optional<LockManager> locks = manager();
  Mutex mutex(*locks, "a");
  RecursiveMutex recursive(*locks, "b");
  SharedMutex written(*locks, "c");
  SharedMutex read(*locks, "d");
  Semaphore permits(*locks, "e", 2);
  mutex.lock();
  recursive.lock();
  written.lock();
  read.lock_shared();
  permits.acquire();
  const auto tokens = [&] {
    return std::array{lost_on_another_thread(mutex), lost_on_another_thread(recursive),
                      lost_on_another_thread(written), lost_on_another_thread(read),
                      lost_on_another_thread(permits)};
  };
  const auto early = tokens();
  for (const auto& token : early) EXPECT_FALSE(token.stop_requested());
  bool could_use_mutex = false;
  const std::stop_callback on_loss(early[0], [&] { could_use_mutex = mutex.lost().stop_requested(); });
  locks.reset();
  EXPECT_TRUE(could_use_mutex);
  for (const auto& token : early) EXPECT_TRUE(token.stop_requested());
  for (const auto& token : tokens()) EXPECT_TRUE(token.stop_requested());
}

TEST_F(MisuseTest, AThreadWithoutAPermitLearnsOfTheLossOfAnyPermit) {
  auto locks = manager();
  Semaphore permits(locks, "a", 2, {.acquire = {.max_hold = 2s}});
  permits.acquire();
  const auto first = permits.lost();
  permits.acquire();
  const auto any = lost_on_another_thread(permits);
  permits.release();  // the second one
  EXPECT_TRUE(eventually([&] { return any.stop_requested(); }));
  EXPECT_TRUE(first.stop_requested());
}

TEST_F(MisuseTest, AnotherThreadsTokenIgnoresLaterHolders) {
  std::optional<LockManager> locks = manager();
  Mutex mutex(*locks, "a");
  mutex.lock();
  const auto earlier = lost_on_another_thread(mutex);
  mutex.unlock();
  mutex.lock();
  locks.reset();
  EXPECT_FALSE(earlier.stop_requested());
}

TEST_F(MisuseTest, WithLockHasReleasedTheLockWhenAnExceptionLeavesIt) {
  auto locks = manager();
  const auto fail = [](const Lease&) {
    // Delays the release, but not the reads below.
    for (int i = 0; i < 5; ++i) servers()[i].command({"CLIENT", "PAUSE", "500", "WRITE"});
    throw std::logic_error("failed");
  };
  EXPECT_THROW(locks.with_lock("a", {}, fail), std::logic_error);
  EXPECT_FALSE(on_majority("a"));
}

TEST_F(MisuseTest, AnEntryOfNodesMayBeAList) {
  ClientOptions listed = options();
  const auto urls = listed.nodes;
  listed.nodes = {urls[0] + "," + urls[1] + ", " + urls[2], urls[3] + " " + urls[4]};
  EXPECT_FALSE(validate(listed));
  EXPECT_EQ(warnings(listed), std::vector<std::string>{});
  auto locks = manager(listed);
  EXPECT_EQ(locks.nodes(), 5U);
  const auto lease = locks.acquire("a", {.wait = 20s});
  EXPECT_TRUE(eventually([] { return copies("a") == 5; }));

  uv_loop_t loop;
  ASSERT_EQ(uv_loop_init(&loop), 0);
  EXPECT_EQ(AsyncClient::create(&loop, listed).value().nodes(), 5U);
  uv_run(&loop, UV_RUN_DEFAULT);
  EXPECT_EQ(uv_loop_close(&loop), 0);
}

TEST_F(MisuseTest, AdministrationAcceptsAListOfNodes) {
  ClientOptions listed = options();
  const auto urls = listed.nodes;
  listed.nodes = {urls[0] + "," + urls[1] + "," + urls[2], urls[3] + "," + urls[4]};
  auto locks = manager();
  const auto lease = locks.acquire("a", {.wait = 20s}).value();
  const auto name = LockName::make("a").value();
  EXPECT_EQ(admin::status(listed).value().nodes.size(), 5U);
  EXPECT_TRUE(admin::doctor(listed));
  EXPECT_TRUE(admin::inspect(listed, {name}));
  EXPECT_TRUE(admin::find_locks(listed));
  EXPECT_TRUE(admin::extend(listed, name, lease.token(), 10s));
  EXPECT_TRUE(admin::release(listed, name, lease.token()));
  EXPECT_TRUE(admin::break_lock(listed, name, {}));
}

TEST(GuessedServer, IsNamedIfItCannotBeReached) {
  const std::string address = "127.0.0.1:" + std::to_string(free_port());
  const auto detail = [](const std::string& node) {
    return LockManager::create({.nodes = {node}}).value().try_acquire("a").error().detail;
  };
  const std::string guess = detail("server=" + address + ";db=3");
  EXPECT_EQ(detail("redis://" + address), "");
  const std::string refusal = validate({.nodes = {"server=h;db=3;expire=5"}}).value().detail;
#ifdef _WIN32  // which has no drivers, so there is nothing to guess
  EXPECT_EQ(guess, "");
  EXPECT_TRUE(mentions(refusal, {"database", "redis://"}));
#else
  EXPECT_TRUE(mentions(guess, {"Redis", "mysql://"}));
  EXPECT_TRUE(mentions(refusal, {"MySQL", "redis://"}));
#endif
}

TEST(ListInNodes, IsCheckedLikeSeparateEntries) {
  EXPECT_FALSE(validate({.nodes = {"127.0.0.1:7001,127.0.0.1:7002,127.0.0.1:7003"}}));
  EXPECT_FALSE(validate({.nodes = {"redis://:a,b@x,redis://:a,b@y,redis://:a,b@z"}}));
  EXPECT_TRUE(mentions(validate({.nodes = {"x:1,y:1", "x:1"}}).value().detail, {"node 3", "node 1"}));
  EXPECT_TRUE(mentions(validate({.nodes = {"redis://x,redis://y:port"}}).value().detail, {"node 2"}));
  EXPECT_FALSE(
      mentions(validate({.nodes = {"redis://x,redis://:a,secret@y:port"}}).value().detail, {"secret"}));
  // An empty entry may be a variable that was not set, and leaving it out would change the quorum.
  EXPECT_TRUE(validate({.nodes = {"x:1,,y:1"}}));
  EXPECT_TRUE(validate({.nodes = {""}}));
}

// Replaces stderr with a pipe.
class PipedStderr {
 public:
  PipedStderr() {
    EXPECT_EQ(::pipe2(ends_.data(), O_CLOEXEC), 0);
    ::dup2(ends_[1], STDERR_FILENO);
  }
  PipedStderr(const PipedStderr&) = delete;
  PipedStderr& operator=(const PipedStderr&) = delete;
  ~PipedStderr() {
    ::dup2(saved_, STDERR_FILENO);
    for (const int descriptor : {saved_, ends_[0], ends_[1]}) ::close(descriptor);
  }
  // Returns what has been written, and waits up to `limit` if there is nothing yet.
  [[nodiscard]] std::string read(std::chrono::milliseconds limit) const {
    pollfd readable{static_cast<uv_os_sock_t>(ends_[0]), POLLIN, 0};
    if (::poll(&readable, 1, static_cast<int>(limit.count())) != 1) return {};
    std::array<char, 4096> text{};
    return {text.data(), static_cast<std::size_t>(::read(ends_[0], text.data(), text.size()))};
  }

 private:
  int saved_ = ::dup(STDERR_FILENO);
  std::array<int, 2> ends_{};
};

TEST_F(MisuseTest, AWaitWithoutLimitReportsAnOutageOnStderr) {
  for (int i = 0; i < 3; ++i) servers()[i].kill();
  const PipedStderr piped;
  const auto ignore = [](const auto&) {};
  const std::string dead = parse_node_url(servers().urls()[0])->label();
  for (const bool several : {false, true}) {
    auto locks = manager();
    ASSERT_TRUE(several ? locks.acquire_all_async({"a", "b"}, {}, ignore)
                        : locks.acquire_async("a", {}, ignore));
    EXPECT_TRUE(mentions(piped.read(30s), {"redlock", dead})) << several;
  }
}

TEST_F(MisuseTest, StderrStaysEmptyIfTheProgramLearnsOfTheOutageItself) {
  for (int i = 0; i < 3; ++i) servers()[i].kill();
  const PipedStderr piped;
  std::atomic<bool> logged = false;
  ClientOptions with_log = options();
  with_log.log = [&](LogLevel, std::string_view) { logged = true; };
  with_log.log_level = LogLevel::error;
  auto logging = manager(with_log);
  ASSERT_TRUE(logging.acquire_async("a", {}, [](const auto&) {}));
  EXPECT_EQ(manager().acquire("b", {.wait = 2s}).error().code, ErrorCode::no_quorum);
  EXPECT_TRUE(eventually([&] { return logged.load(); }));
  EXPECT_EQ(piped.read(0ms), "");
}

}  // namespace
}  // namespace redlock::test
