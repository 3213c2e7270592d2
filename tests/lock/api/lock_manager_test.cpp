// Each call of the manager: its result, and its errors.
#include "redlock/lock_manager.h"

#include <gtest/gtest.h>

#include <mutex>
#include <set>
#include <string>
#include <vector>

#include "tests/support/five_masters.h"
#include "tests/support/substrings.h"

namespace redlock::test {
namespace {

class LockManagerTest : public FiveMasters {};

TEST_F(LockManagerTest, AcquiresOnEveryNodeAndReleases) {
  auto locks = manager();
  EXPECT_EQ(locks.nodes(), 5U);
  auto lease = locks.acquire("a");
  ASSERT_TRUE(lease) << lease.error().message();
  EXPECT_TRUE(*lease);
  EXPECT_EQ(lease->name(), "a");
  EXPECT_GT(lease->valid_for(), 0ms);
  EXPECT_LT(lease->valid_for(), 10s);
  EXPECT_FALSE(lease->lost().stop_requested());
  ASSERT_EQ(lease->nodes().size(), 5U);
  EXPECT_TRUE(eventually([] { return copies("a") == 5; }));
  EXPECT_EQ(servers()[0].command({"GET", "lock:a"}), lease->token().to_string());
  EXPECT_EQ(lease->release(), Released::released);
  EXPECT_FALSE(*lease);
}

TEST_F(LockManagerTest, AnotherManagerIsRefusedUntilRelease) {
  auto one = manager();
  auto two = manager();
  auto lease = one.acquire("a");
  ASSERT_TRUE(lease) << lease.error().message();
  auto refused = two.try_acquire("a", {.want_time_left = true});
  ASSERT_FALSE(refused);
  EXPECT_EQ(refused.error().code, ErrorCode::contended) << refused.error().message();
  ASSERT_TRUE(refused.error().time_left) << refused.error().message();
  EXPECT_LE(*refused.error().time_left, 10s);
  EXPECT_EQ(lease->release(), Released::released);
  auto granted = two.acquire("a");
  ASSERT_TRUE(granted) << granted.error().message();
  EXPECT_NE(granted->token(), Token{});
}

TEST_F(LockManagerTest, ASecondCallerInTheSameManagerIsRefusedToo) {
  auto locks = manager();
  auto lease = locks.acquire("a");
  ASSERT_TRUE(lease) << lease.error().message();
  auto refused = locks.try_acquire("a");
  ASSERT_FALSE(refused);
  EXPECT_EQ(refused.error().code, ErrorCode::contended) << refused.error().message();
}

TEST_F(LockManagerTest, NamesAreAnyBytesUpToOneKibibyte) {
  auto locks = manager();
  const std::string bytes("\0 \xff\n\r{x}", 8);
  auto lease = locks.try_acquire(bytes);
  ASSERT_TRUE(lease) << lease.error().message();
  EXPECT_EQ(lease->name(), bytes);
  EXPECT_TRUE(locks.try_acquire(std::string(1024, 'x')));
  for (const auto& name : {std::string(), std::string(1025, 'x')}) {
    auto refused = locks.try_acquire(name);
    ASSERT_FALSE(refused);
    EXPECT_EQ(refused.error().code, ErrorCode::invalid);
  }
}

TEST_F(LockManagerTest, OptionsAreChecked) {
  auto locks = manager();
  for (const auto ttl : {0ms, 2ms, 31'000ms}) {
    auto refused = locks.try_acquire("a", {.ttl = ttl});
    ASSERT_FALSE(refused);
    EXPECT_EQ(refused.error().code, ErrorCode::invalid) << refused.error().message();
  }
  auto none = LockManager::create({});
  ASSERT_FALSE(none);
  EXPECT_EQ(none.error().code, ErrorCode::invalid);
  auto twice = LockManager::create({.nodes = {servers()[0].url(), servers()[0].url()}});
  ASSERT_FALSE(twice);
  EXPECT_EQ(twice.error().code, ErrorCode::invalid);
}

TEST_F(LockManagerTest, WaitingEndsAtItsDeadline) {
  auto locks = manager();
  auto other = manager();
  auto lease = other.acquire("a");
  ASSERT_TRUE(lease) << lease.error().message();
  ASSERT_TRUE(locks.acquire("warm"));  // opens the connections, so that the nodes answer before the deadline
  // `other` has the lock. So `locks` waits in the queue on the nodes, and a second call of `other` waits
  // inside its own client. Both calls must end at their deadline.
  for (auto* waiter : {&locks, &other}) {
    const auto begun = Clock::now();
    auto refused = waiter->acquire("a", {.wait = 2s});
    ASSERT_FALSE(refused);
    EXPECT_EQ(refused.error().code, ErrorCode::contended) << refused.error().message();
    EXPECT_GE(Clock::now() - begun, 1995ms);
    EXPECT_LT(Clock::now() - begun, 10s);
  }
}

TEST_F(LockManagerTest, AStopRequestEndsTheWait) {
  auto locks = manager();
  auto lease = locks.acquire("a");
  ASSERT_TRUE(lease) << lease.error().message();
  std::stop_source stop;
  std::jthread stopper([&] {
    std::this_thread::sleep_for(30ms);
    stop.request_stop();
  });
  auto cancelled = locks.acquire("a", {.stop = stop.get_token()});
  ASSERT_FALSE(cancelled);
  EXPECT_EQ(cancelled.error().code, ErrorCode::cancelled);
  EXPECT_TRUE(stop.stop_requested());

  // The stop was requested before the call, so the client sends nothing.
  auto at_once = locks.acquire("b", {.stop = stop.get_token()});
  ASSERT_FALSE(at_once);
  EXPECT_EQ(at_once.error().code, ErrorCode::cancelled);
  EXPECT_EQ(copies_after_all_answered("b"), 0);
  EXPECT_TRUE(*lease);
}

// The grant and the stop may come in either order. The caller gets the lease, or no key is left.
TEST_F(LockManagerTest, ACancelledAcquireGrantsTheLeaseOrLeavesNoKey) {
  auto locks = manager();
  int granted = 0;
  for (int i = 0; i < 300; ++i) {
    std::stop_source stop;
    std::jthread stopper([&stop, i] {
      std::this_thread::sleep_for(std::chrono::microseconds(7 * (i % 100)));
      stop.request_stop();
    });
    auto lease = locks.acquire("race", {.stop = stop.get_token()});
    if (lease) {
      ++granted;
      EXPECT_GT(lease->valid_for(), 0ms);
    } else {
      ASSERT_EQ(lease.error().code, ErrorCode::cancelled) << lease.error().message();
    }
  }
  RecordProperty("granted", granted);
  EXPECT_TRUE(eventually([] { return servers().key_count() == 0; }));
  EXPECT_TRUE(locks.try_acquire("race"));
}

TEST_F(LockManagerTest, ALeaseWithLessValidityThanAskedForIsRefused) {
  auto slow = options();
  slow.min_node_timeout = 2500ms;
  auto locks = manager(slow);
  ASSERT_TRUE(locks.try_acquire("warm"));
  for (int i = 0; i < 3; ++i) servers()[i].command({"CLIENT", "PAUSE", "1000"});
  auto refused = locks.try_acquire("a", {.ttl = 10s, .min_validity = 9890ms});
  ASSERT_FALSE(refused);
  EXPECT_EQ(refused.error().code, ErrorCode::too_slow) << refused.error().message();
}

TEST_F(LockManagerTest, MaxHoldEndsTheLease) {
  auto locks = manager();
  auto lease = locks.acquire("a", {.ttl = 2s, .max_hold = 300ms});
  ASSERT_TRUE(lease) << lease.error().message();
  EXPECT_LE(lease->valid_for(), 300ms);
  EXPECT_TRUE(eventually([&] { return lease->lost().stop_requested(); }));
  EXPECT_EQ(lease->valid_for(), 0ms);
  auto over = lease->extend();
  ASSERT_FALSE(over);
  EXPECT_EQ(over.error().code, ErrorCode::lost);
}

TEST_F(LockManagerTest, OneNodeSuffices) {
  auto single = options();
  single.nodes.resize(1);
  auto locks = manager(single);
  auto lease = locks.acquire("a");
  ASSERT_TRUE(lease) << lease.error().message();
  auto refused = locks.try_acquire("a");
  ASSERT_FALSE(refused);
  EXPECT_EQ(refused.error().code, ErrorCode::contended);
  EXPECT_EQ(lease->release(), Released::released);
}

TEST_F(LockManagerTest, AnEvenNumberOfNodesWorksAndWarnsOnce) {
  std::mutex mutex;
  std::vector<std::string> warnings;
  auto four = options();
  four.nodes.resize(4);
  four.log = [&](LogLevel level, std::string_view line) {
    const std::lock_guard lock(mutex);
    if (level == LogLevel::warning) warnings.emplace_back(line);
  };
  {
    auto locks = manager(four);
    auto lease = locks.acquire("a");
    ASSERT_TRUE(lease) << lease.error().message();
    EXPECT_EQ(lease->release(), Released::released);
  }
  ASSERT_EQ(warnings.size(), 1U);
  EXPECT_THAT(warnings[0], HasSubstr("4 nodes"));
}

TEST_F(LockManagerTest, TheLogLeavesOutLessImportantLines) {
  for (const LogLevel min : {LogLevel::trace, LogLevel::warning}) {
    std::mutex mutex;
    std::vector<LogLevel> levels;
    auto logging = options();
    logging.log_level = min;
    logging.log = [&](LogLevel level, std::string_view) {
      const std::scoped_lock guard(mutex);
      levels.push_back(level);
    };
    {
      auto locks = manager(logging);
      auto lease = locks.acquire("a");
      ASSERT_TRUE(lease) << lease.error().message();
      ASSERT_TRUE(eventually([] { return copies("a") == 5; }));
      for (int i = 0; i < 5; ++i) servers()[i].command({"DEL", "lock:a"});
      EXPECT_EQ(lease->release(), Released::already_gone);  // a warning
    }
    const std::set<LogLevel> found(levels.begin(), levels.end());
    EXPECT_TRUE(found.contains(LogLevel::warning));
    EXPECT_EQ(*found.begin(), min);
  }
}

TEST_F(LockManagerTest, ALogThatThrowsDoesNotStopTheManager) {
  auto noisy = options();
  noisy.nodes.resize(4);
  noisy.log_level = LogLevel::trace;
  noisy.log = [](LogLevel, std::string_view) { throw std::runtime_error("log"); };
  auto locks = manager(noisy);
  EXPECT_TRUE(locks.acquire("a"));
}

TEST_F(LockManagerTest, AMovedFromManagerAnswersClosed) {
  auto one = manager();
  LockManager two = std::move(one);
  auto closed = one.try_acquire("a");  // NOLINT(bugprone-use-after-move)
  ASSERT_FALSE(closed);
  EXPECT_EQ(closed.error().code, ErrorCode::closed);
  EXPECT_EQ(one.nodes(), 0U);
  EXPECT_TRUE(two.try_acquire("a"));
  two = manager();
  EXPECT_TRUE(two.try_acquire("a"));
}

TEST_F(LockManagerTest, WithLockReturnsWhatTheWorkReturns) {
  auto locks = manager();
  const auto value = locks.with_lock("a", {}, [&](const Lease& lease) {
    EXPECT_FALSE(lease.lost().stop_requested());
    return std::string("done");
  });
  ASSERT_TRUE(value) << value.error().message();
  EXPECT_EQ(*value, "done");

  bool ran = false;
  const expected<void, Error> nothing = locks.with_lock("a", {}, [&](const Lease&) { ran = true; });
  EXPECT_TRUE(nothing);
  EXPECT_TRUE(ran);

  EXPECT_THROW((void)locks.with_lock("a", {}, [](const Lease&) -> int { throw std::logic_error("x"); }),
               std::logic_error);
  // with_lock() released the lock although the function threw.
  EXPECT_TRUE(locks.acquire("a", {.wait = 20s}));
}

TEST_F(LockManagerTest, WithLockPassesTheLease) {
  auto locks = manager();
  EXPECT_EQ(locks.with_lock("a", {}, [](const Lease& lease) { return lease.name(); }), "a");
  EXPECT_EQ(locks.with_lock("b", {}, [](auto&& lease) { return lease.name(); }), "b");
}

TEST_F(LockManagerTest, WithLockReportsThatTheLockWasLost) {
  auto locks = manager();
  const auto value = locks.with_lock("a", {.ttl = 1s, .max_hold = 100ms}, [](const Lease& lease) {
    eventually([&] { return lease.lost().stop_requested(); });
    return 1;
  });
  ASSERT_FALSE(value);
  EXPECT_EQ(value.error().code, ErrorCode::lost);
}

}  // namespace
}  // namespace redlock::test
