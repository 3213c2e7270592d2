// A holder learns that it lost its lease: at once if other clients have the keys, and otherwise when its
// validity ends.
#include <gtest/gtest.h>
#include <signal.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <functional>
#include <list>
#include <optional>
#include <stop_token>
#include <string>

#include "redlock/lock_manager.h"
#include "tests/support/five_masters.h"
#include "tests/support/mentions.h"
#include "tests/support/substrings.h"
#include "tests/support/timed.h"

namespace redlock::test {
namespace {

class LeaseLostTest : public FiveMasters {
 protected:
  void TearDown() override {
    for (int i = 0; i < 5; ++i) servers()[i].resume();
    FiveMasters::TearDown();
  }
};

using LeaseLostTimed = LeaseLostTest;

// A holder with a manager of its own, which notes when it learns of the loss.
struct ToldHolder {
  ToldHolder(LockManager manager, const std::string& name, std::chrono::milliseconds ttl)
      : locks(std::move(manager)), lease(locks.acquire(name, {.ttl = ttl, .wait = 60s}).value()) {}

  // Also notes the end of validity, which an extension that is still under way may move.
  bool knows() {
    if (const auto left = lease.valid_for(); left > 0ms) valid_until = Clock::now() + left;
    return told.load() != Clock::time_point();
  }

  LockManager locks;
  Lease lease;
  std::atomic<Clock::time_point> told{};
  std::stop_callback<std::function<void()>> on_lost{lease.lost(), [this] { told = Clock::now(); }};
  Clock::time_point valid_until = Clock::now() + lease.valid_for();
};

// Rule L4 of docs/internals/protocol.md. The simulator checks it to the microsecond. On a real clock, the
// holder must know before the keys expire, which is at least 12 ms after the validity. All of twenty holders
// must, so that a client fails that is late only now and then. Their leases end at different times.
TEST_F(LeaseLostTimed, ReportedBeforeTheKeysExpireWhenAMajorityStops) {
  constexpr auto kDrift = 12ms;
  EXPECT_TRUE(in_time(kDrift, [&] {
    const StallMeter meter;
    std::list<ToldHolder> holders;
    for (int i = 0; i < 20; ++i) holders.emplace_back(manager(), std::to_string(i), 1s + i * 20ms);
    for (int i = 0; i < 3; ++i) servers()[i].hang();
    EXPECT_TRUE(eventually([&] { return std::ranges::count_if(holders, &ToldHolder::knows) == 20; }));
    Clock::duration late{};
    for (auto& holder : holders) {
      EXPECT_EQ(holder.lease.valid_for(), 0ms);
      late = std::max(late, holder.told.load() - holder.valid_until);
    }
    // A short stall explains no long delay. Two of them may add up.
    EXPECT_LE(late, kDrift + 2 * meter.longest());
    for (int i = 0; i < 3; ++i) servers()[i].resume();
    return late <= kDrift;
  }));
}

// The watchdog has two thirds of the ttl to extend the lease.
TEST_F(LeaseLostTimed, AMinorityThatStopsCostsNoLease) {
  auto locks = manager();
  EXPECT_TRUE(in_time(600ms, [&] {
    auto lease = locks.acquire("a", {.ttl = 1s});
    if (!lease) return false;
    for (int i = 0; i < 2; ++i) servers()[i].hang();
    std::this_thread::sleep_for(2500ms);
    const bool lost = lease->lost().stop_requested() || lease->valid_for() == 0ms;
    for (int i = 0; i < 2; ++i) servers()[i].resume();
    return !lost && lease->release() == Released::released;
  }));
}

TEST_F(LeaseLostTest, ReportedEarlyWhenAnotherClientHasAMajority) {
  leaves_keys();
  auto locks = manager();
  auto lease = locks.acquire("a", {.ttl = 9s});
  ASSERT_TRUE(lease) << lease.error().message();
  ASSERT_TRUE(eventually([] { return copies("a") == 5; }));
  for (int i = 0; i < 3; ++i) servers()[i].command({"SET", "lock:a", "another", "PX", "30000"});
  auto longer = lease->extend();
  ASSERT_FALSE(longer);
  EXPECT_EQ(longer.error().code, ErrorCode::lost) << longer.error().message();
  EXPECT_TRUE(eventually([&] { return lease->lost().stop_requested(); }, 5s));
  EXPECT_EQ(lease->valid_for(), 0ms);
  // The client removes its own keys, and leaves those of the other client.
  EXPECT_TRUE(eventually([] { return copies("a") == 3; }));
}

TEST_F(LeaseLostTest, TheWatchdogFindsTheLossToo) {
  leaves_keys();
  auto locks = manager();
  auto lease = locks.acquire("a", {.ttl = 3s});
  ASSERT_TRUE(lease) << lease.error().message();
  ASSERT_TRUE(eventually([] { return copies("a") == 5; }));
  for (int i = 0; i < 3; ++i) servers()[i].command({"SET", "lock:a", "another", "PX", "30000"});
  EXPECT_TRUE(eventually([&] { return lease->lost().stop_requested(); }));
}

// A suite of its own, so that no line of an earlier test is still being written.
using LossReportTest = LeaseLostTest;

TEST_F(LossReportTest, TheReasonGoesToTheHolderAndOnceToStderrIfThereIsNoLog) {
  leaves_keys();
  ClientOptions with_log = options();
  with_log.log = [](LogLevel, std::string_view) {};
  auto logging = manager(with_log);
  auto silent = manager();
  const auto lose = [](LockManager& locks, const std::string& name) {
    auto lease = locks.acquire(name, {.ttl = 30s}).value();
    EXPECT_FALSE(lease.why_lost());
    for (int i = 0; i < 5; ++i) servers()[i].command({"SET", "lock:" + name, "another"});
    EXPECT_FALSE(lease.extend());
    EXPECT_TRUE(eventually([&] { return lease.why_lost().has_value(); }));
    EXPECT_TRUE(mentions(lease.why_lost().value_or(Error{}).message(), {name, "another token"}));
  };
  ::testing::internal::CaptureStderr();  // into a file
  lose(logging, "logged");
  lose(silent, "earlier");
  EXPECT_TRUE(eventually([] { return lseek(STDERR_FILENO, 0, SEEK_CUR) > 0; }));
  lose(silent, "later");
  const std::string printed = ::testing::internal::GetCapturedStderr();
  EXPECT_TRUE(mentions(printed, {"earlier", "another token"}));
  EXPECT_EQ(std::ranges::count(printed, '\n'), 1) << printed;
}

TEST_F(LeaseLostTest, ACampaignRetriesAFailedCall) {
  std::atomic<int> refusals = 0;
  ClientOptions limited = options();
  limited.max_pending_calls = 1;
  limited.log_level = LogLevel::trace;
  limited.log = [&](LogLevel, std::string_view line) {
    refusals += has_substr(line, "max_pending_calls") ? 1 : 0;
  };
  auto locks = manager(limited);
  auto leader = locks.acquire("a").value();
  ASSERT_TRUE(locks.acquire_async("a", {}, [](auto) {}));
  const std::jthread hands_over([&] {
    EXPECT_TRUE(eventually([&] { return refusals >= 2; }));
    leader.release();
  });
  int terms = 0;
  EXPECT_TRUE(locks.campaign("a", {}, [&](const auto&...) { ++terms; }));
  EXPECT_EQ(terms, 1);
  leaves_keys();  // of the wait queue
}

TEST_F(LeaseLostTimed, MissingKeysAreSetAgain) {
  auto locks = manager();
  EXPECT_TRUE(in_time(550ms, [&] {
    auto lease = locks.acquire("a", {.ttl = 900ms});
    if (!lease) return false;
    const auto everywhere = [&] {
      EXPECT_TRUE(eventually([&] { return copies("a") == 5 || lease->lost().stop_requested(); }));
      return !lease->lost().stop_requested();
    };
    if (!everywhere()) return false;
    for (int i = 0; i < 2; ++i) servers()[i].command({"DEL", "lock:a"});
    return everywhere();
  }));
}

// After a fork, the child's copies of a lease do nothing and never hang. The parent keeps its lease.
TEST_F(LeaseLostTest, AForkedChildLeavesTheParentsLockAlone) {
  std::optional<LockManager> locks(manager());
  auto lease = locks->acquire("a");
  auto second = locks->acquire("b");
  ASSERT_TRUE(lease && second);
  const pid_t child = fork();
  ASSERT_GE(child, 0);
  if (child == 0) {
    int faults = 0;
    if (lease->valid_for() != 0ms) faults |= 1;
    if (auto longer = lease->extend(); longer || longer.error().code != ErrorCode::closed) faults |= 2;
    if (auto none = locks->try_acquire("c"); none || none.error().code != ErrorCode::closed) faults |= 4;
    if (lease->release() != Released::unknown) faults |= 8;
    second->detach();
    locks.reset();
    _exit(faults);
  }
  int status = 0;
  const bool ended = eventually([&] { return waitpid(child, &status, WNOHANG) == child; });
  if (!ended) {
    kill(child, SIGKILL);
    waitpid(child, &status, 0);
  }
  ASSERT_TRUE(ended) << "the child hangs";
  ASSERT_TRUE(WIFEXITED(status));
  EXPECT_EQ(WEXITSTATUS(status), 0);
  EXPECT_TRUE(eventually([] { return copies("a") == 5 && copies("b") == 5; }));
  EXPECT_TRUE(lease->extend());
  EXPECT_EQ(lease->release(), Released::released);
  EXPECT_EQ(second->release(), Released::released);
}

}  // namespace
}  // namespace redlock::test
