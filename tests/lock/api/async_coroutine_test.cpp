// Tests the asynchronous calls with co_await: their results, and how to cancel them. A coroutine may be
// destroyed while it waits for a call, and the client may end before it has answered.
#include <gtest/gtest.h>

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "redlock/async_client.h"
#include "redlock/copyable_lease.h"
#include "tests/support/five_masters.h"
#include "tests/support/own_loop.h"

namespace redlock::test {
namespace {

class AsyncCoroutineTest : public FiveMasters {
 protected:
  void SetUp() override {
    FiveMasters::SetUp();
    auto made = AsyncClient::create(loop_, options());
    ASSERT_TRUE(made) << made.error().message();
    client_ = std::move(*made);
  }
  void TearDown() override {
    client_.reset();
    loop_.drain();
    FiveMasters::TearDown();
  }

  OwnLoop loop_;
  std::optional<AsyncClient> client_;
};

struct Seen {
  std::vector<std::string> steps;
  std::optional<AsyncLease> kept;
  std::optional<ErrorCode> error;
};

Task whole_ttl(AsyncClient& client, Seen& seen) {
  auto lease = co_await client.acquire("a", {.ttl = 10s, .note = "a note", .request_id = "an id"});
  if (!lease) {
    seen.error = lease.error().code;
    co_return;
  }
  seen.steps.emplace_back("acquired");
  const auto left = co_await lease->extend(30s);
  if (left && *left > 10s) seen.steps.emplace_back("extended");
  const auto released = co_await lease->release();
  if (released && *released == Released::released) seen.steps.emplace_back("released");
  const auto again = co_await lease->release();
  if (!again && again.error().code == ErrorCode::lost) seen.steps.emplace_back("empty");
}

Task keep(AsyncClient& client, std::string name, AcquireOptions how, Seen& seen) {
  auto lease = co_await client.acquire(name, std::move(how));
  seen.steps.emplace_back("resumed");
  if (lease) {
    seen.kept = std::move(*lease);
  } else {
    seen.error = lease.error().code;
  }
}

TEST_F(AsyncCoroutineTest, AcquiresExtendsAndReleases) {
  Seen seen;
  const Task task = whole_ttl(*client_, seen);
  EXPECT_TRUE(seen.steps.empty());
  ASSERT_TRUE(loop_.run_until([&] { return task.done(); }));
  EXPECT_EQ(seen.steps, (std::vector<std::string>{"acquired", "extended", "released", "empty"}));
}

TEST_F(AsyncCoroutineTest, ACallThatFailsAtOnceDoesNotSuspend) {
  Seen seen;
  const Task task = keep(*client_, "", {}, seen);
  EXPECT_TRUE(task.done());
  EXPECT_EQ(seen.error, ErrorCode::invalid);
}

TEST_F(AsyncCoroutineTest, IsCancelledByItsStopToken) {
  Seen first, second;
  const Task holder = keep(*client_, "a", {}, first);
  ASSERT_TRUE(loop_.run_until([&] { return holder.done(); }));
  std::stop_source stop;
  const Task waiter = keep(*client_, "a", {.stop = stop.get_token()}, second);
  loop_.run_until([] { return true; });
  stop.request_stop();
  EXPECT_FALSE(waiter.done());
  ASSERT_TRUE(loop_.run_until([&] { return waiter.done(); }));
  EXPECT_EQ(second.error, ErrorCode::cancelled);
}

static_assert(sizeof(AcquireOptionsView) == sizeof(AcquireOptions) &&
              std::is_trivially_copyable_v<AcquireOptionsView>);

Task acquire_with_braces(AsyncClient& client, std::stop_source& stop, Seen& seen) {
  for (int round = 0; round < 20; ++round) {
    const auto lease = co_await client.acquire("a", {.ttl = 5s,
                                                     .wait = std::chrono::milliseconds::max(),
                                                     .min_validity = 1ms,
                                                     .max_hold = 1min,
                                                     .watchdog = false,
                                                     .want_time_left = true,
                                                     .fencing = true,
                                                     .stop = stop.get_token(),
                                                     .min_hold = 1ms,
                                                     .note = std::string(100, 'n'),
                                                     .value = "value",
                                                     .request_id = "id"});
    if (lease && lease->fencing_token() && lease->valid_for() <= 5s) seen.steps.emplace_back("acquired");
  }
  stop.request_stop();
  const auto lease = co_await client.acquire_shared("a", {.stop = stop.get_token()});
  if (!lease) seen.error = lease.error().code;
}

TEST_F(AsyncCoroutineTest, EveryOptionWorksInBraces) {
  leaves_keys();  // the fencing counter
  Seen seen;
  std::stop_source stop;
  const Task task = acquire_with_braces(*client_, stop, seen);
  ASSERT_TRUE(loop_.run_until([&] { return task.done(); }));
  EXPECT_EQ(seen.steps.size(), 20U);
  EXPECT_EQ(seen.error, ErrorCode::cancelled);
}

TEST_F(AsyncCoroutineTest, DestroyingAWaitingFrameRemovesItsCallFromTheQueue) {
  Seen first, second, third;
  const Task holder = keep(*client_, "a", {}, first);
  ASSERT_TRUE(loop_.run_until([&] { return holder.done(); }));
  Task waiter = keep(*client_, "a", {}, second);
  const Task next = keep(*client_, "a", {}, third);
  loop_.run_until([] { return true; });
  waiter.destroy();
  first.kept.reset();
  ASSERT_TRUE(loop_.run_until([&] { return next.done(); }));
  EXPECT_TRUE(third.kept);
  EXPECT_TRUE(second.steps.empty());
}

// ---- one lease for several coroutines

// Works under `lock`, and waits for the lock `other` meanwhile.
Task work_under(CopyableLease<AsyncLease> lock, AsyncClient& client, std::string other, Seen& seen) {
  const auto inner = co_await client.acquire(other);
  seen.steps.emplace_back(inner && lock.valid_for() > 0ms ? "holds both" : "failed");
  if (auto last = lock.release()) {
    const auto released = co_await last.release();
    seen.steps.emplace_back(released && *released == Released::released ? "released" : "not released");
  }
}

TEST_F(AsyncCoroutineTest, TheLastOfTwoCoroutinesReleasesTheirLease) {
  Seen shared, busy, under, after;
  const Task holder = keep(*client_, "a", {}, shared);
  const Task blocker = keep(*client_, "b", {}, busy);
  ASSERT_TRUE(loop_.run_until([&] { return holder.done() && blocker.done(); }));
  ASSERT_TRUE(shared.kept && busy.kept);
  CopyableLease lock(std::move(*shared.kept));
  const Task slow = work_under(lock, *client_, "b", under);
  const Task quick = work_under(std::move(lock), *client_, "c", under);
  const Task next = keep(*client_, "a", {}, after);
  ASSERT_TRUE(loop_.run_until([&] { return quick.done(); }));
  EXPECT_EQ(under.steps, (std::vector<std::string>{"holds both"}));
  EXPECT_FALSE(next.done());
  busy.kept.reset();
  ASSERT_TRUE(loop_.run_until([&] { return slow.done() && next.done(); }));
  EXPECT_EQ(under.steps, (std::vector<std::string>{"holds both", "holds both", "released"}));
  EXPECT_TRUE(after.kept);
}

TEST_F(AsyncCoroutineTest, ADestroyedFrameGivesUpItsCopyOfTheLease) {
  Seen shared, busy, under, after;
  const Task holder = keep(*client_, "a", {}, shared);
  const Task blocker = keep(*client_, "b", {}, busy);
  ASSERT_TRUE(loop_.run_until([&] { return holder.done() && blocker.done(); }));
  ASSERT_TRUE(shared.kept && busy.kept);
  Task suspended = work_under(CopyableLease(std::move(*shared.kept)), *client_, "b", under);
  const Task next = keep(*client_, "a", {}, after);
  loop_.run_until([] { return true; });
  EXPECT_FALSE(next.done());
  suspended.destroy();
  ASSERT_TRUE(loop_.run_until([&] { return next.done(); }));
  EXPECT_TRUE(after.kept);
  EXPECT_TRUE(under.steps.empty());
}

// ---- coroutine frames and clients that end early

// Destroys the coroutine's frame after 0, 1, 2... loop iterations: before the request is sent, while replies
// arrive, and when the attempt is decided.
TEST_F(AsyncCoroutineTest, AFrameDestroyedInAnyIterationLeavesNoLock) {
  for (int iterations = 0; iterations < 40; ++iterations) {
    Seen seen;
    {
      Task task = keep(*client_, "a", {}, seen);
      for (int i = 0; i < iterations && !task.done(); ++i) uv_run(loop_, UV_RUN_NOWAIT);
      if (task.done()) break;
    }
    EXPECT_TRUE(seen.steps.empty());
    Seen after;
    const Task next = keep(*client_, "a", {.wait = 30s}, after);
    ASSERT_TRUE(loop_.run_until([&] { return next.done(); })) << iterations;
    ASSERT_TRUE(after.kept) << iterations;
  }
}

TEST_F(AsyncCoroutineTest, ALeaseGrantedToADestroyedFrameIsReleased) {
  // Both locks are granted in one loop iteration. The callback of `other` destroys the coroutine that awaits
  // `a`, so the client must release `a`.
  Seen seen;
  std::optional<Task> waiter;
  ASSERT_TRUE(client_->acquire("other", {}, [&](const expected<AsyncLease, Error>&) { waiter.reset(); }));
  waiter.emplace(keep(*client_, "a", {}, seen));
  ASSERT_TRUE(loop_.run_until([&] { return !waiter; }));
  Seen after;
  const Task next = keep(*client_, "a", {.wait = 30s}, after);
  ASSERT_TRUE(loop_.run_until([&] { return next.done(); }));
  EXPECT_TRUE(after.kept);
  EXPECT_TRUE(seen.steps.empty());
}

TEST_F(AsyncCoroutineTest, ResumesWithClosedWhenTheClientEnds) {
  Seen holder, waiting;
  const Task first = keep(*client_, "a", {}, holder);
  ASSERT_TRUE(loop_.run_until([&] { return first.done(); }));
  const Task second = keep(*client_, "a", {}, waiting);
  loop_.run_until([] { return true; });
  client_.reset();
  EXPECT_FALSE(second.done());
  loop_.drain();
  ASSERT_TRUE(second.done());
  EXPECT_EQ(waiting.error, ErrorCode::closed);
}

TEST_F(AsyncCoroutineTest, ClientAndFrameMayBothEndBeforeTheLoopRuns) {
  Seen seen;
  Task task = keep(*client_, "a", {}, seen);
  client_.reset();
  task.destroy();
  loop_.drain();
  EXPECT_TRUE(seen.steps.empty());
}

Task closes_its_client(std::optional<AsyncClient>& client, Seen& seen) {
  auto lease = co_await client->acquire("a");
  if (!lease) co_return;
  client.reset();
  const auto released = co_await lease->release();
  if (!released) seen.error = released.error().code;
}

TEST_F(AsyncCoroutineTest, ACoroutineMayEndItsOwnClient) {
  Seen seen;
  const Task task = closes_its_client(client_, seen);
  ASSERT_TRUE(loop_.run_until([&] { return task.done(); }));
  EXPECT_EQ(seen.error, ErrorCode::closed);
}

TEST_F(AsyncCoroutineTest, AReleaseThatIsNotAwaitedStillHappens) {
  Seen seen, after;
  const Task task = keep(*client_, "a", {}, seen);
  ASSERT_TRUE(loop_.run_until([&] { return task.done(); }));
  { const auto never_awaited = seen.kept->release(); }
  EXPECT_FALSE(*seen.kept);
  const Task next = keep(*client_, "a", {.wait = 30s}, after);
  ASSERT_TRUE(loop_.run_until([&] { return next.done(); }));
  EXPECT_TRUE(after.kept);
}

}  // namespace
}  // namespace redlock::test
