// Tests application code as a user would: it takes an ordinary LockManager, and the test passes one that a
// World has made.
#include <gtest/gtest.h>

#include <chrono>
#include <future>
#include <memory>
#include <mutex>
#include <optional>
#include <shared_mutex>
#include <stop_token>
#include <string>
#include <system_error>
#include <thread>
#include <utility>
#include <vector>

#include "redlock/mutex.h"
#include "redlock/recursive_mutex.h"
#include "redlock/semaphore.h"
#include "redlock/shared_mutex.h"
#include "redlock/testing.h"
#if __has_include(<asio.hpp>)
#include "redlock/asio.h"
#endif

namespace redlock::test {
namespace {

using namespace std::chrono_literals;

class Application : public ::testing::Test {
 protected:
  // A sanitizer has a thread of its own.
  Application() { world_.ignore_other_threads(); }

  // Starts a non-blocking call, whose result goes to `result`.
  void start(const char* name, AcquireOptions options, std::optional<expected<Lease, Error>>& result) {
    ASSERT_TRUE(locks_.acquire_async(name, std::move(options),
                                     [&result](auto lease) { result.emplace(std::move(lease)); }));
  }

  testing::World world_;
  LockManager rival_ = world_.manager();
  LockManager locks_ = world_.manager();
};

std::error_code failure_of_lock(Mutex& mutex) {
  try {
    const std::lock_guard held(mutex);
    return {};
  } catch (const std::system_error& error) {
    return error.code();
  }
}

#if __has_include(<asio.hpp>)
// A request handler. It sets an HTTP status.
asio::awaitable<void> buy(LockManager& manager, int& status) {
  const AsioLocks locks(co_await asio::this_coro::executor, manager);
  auto stock = co_await locks.async_acquire("stock", {.wait = 2s}, asio::use_awaitable);
  status = 429;
  if (!stock) co_return;
  {
    Mutex ledger(manager, "ledger");
    const std::unique_lock held(ledger, 5s);
    status = held ? 200 : 503;
  }
  co_await locks.async_release(std::move(*stock), asio::use_awaitable);
}

TEST_F(Application, AHandlerGetsFreeLocks) {
  int status = 0;
  asio::io_context io;
  asio::co_spawn(io, buy(locks_, status), asio::detached);
  io.poll();
  EXPECT_EQ(status, 200);
  EXPECT_FALSE(world_.owner("stock") || world_.owner("ledger"));
  EXPECT_EQ(world_.now(), 0ms);
}

TEST_F(Application, AHandlerTimesOutAsTheClockMoves) {
  const auto busy = rival_.acquire("stock");
  int status = 0;
  asio::io_context io;
  asio::co_spawn(io, buy(locks_, status), asio::detached);
  io.poll();
  world_.advance(1999ms);
  io.poll();
  EXPECT_EQ(status, 0);
  world_.advance(1ms);
  io.poll();
  EXPECT_EQ(status, 429);
}

TEST_F(Application, AHandlerGetsAReleasedLockAndThenFindsItsMutexBusy) {
  auto stock = rival_.acquire("stock");
  const auto ledger = rival_.acquire("ledger");
  int status = 0;
  asio::io_context io;
  asio::co_spawn(io, buy(locks_, status), asio::detached);
  io.poll();
  stock->release();
  io.poll();
  EXPECT_EQ(status, 503);
  EXPECT_EQ(world_.now(), 5s);
  EXPECT_FALSE(world_.owner("stock"));
}

TEST_F(Application, DestroyingAnIoContextCancelsItsCalls) {
  const auto busy = rival_.acquire("stock");
  int status = 0;
  {
    asio::io_context io;
    asio::co_spawn(io, buy(locks_, status), asio::detached);
    io.poll();
    EXPECT_EQ(world_.waiting("stock"), 1U);
  }
  EXPECT_EQ(world_.waiting("stock"), 0U);
}
#endif

TEST_F(Application, AMutexReportsItsLoss) {
  RecursiveMutex mutex(locks_, "a", {.acquire = {.fencing = true}});
  const std::lock_guard outer(mutex), inner(mutex);
  EXPECT_EQ(mutex.fencing_token(), 1U);
  world_.advance(1h);
  EXPECT_GT(mutex.valid_for(), 0ms);
  world_.cut_off();
  world_.advance(10s);
  EXPECT_TRUE(mutex.lost().stop_requested());
  EXPECT_EQ(mutex.valid_for(), 0ms);
}

TEST_F(Application, AMutexOutwaitsAHolderButNotAnOutage) {
  Mutex mutex(locks_, "a", {.patience = 4s});
  const auto busy = rival_.acquire("a", {.max_hold = 1min});
  EXPECT_FALSE(failure_of_lock(mutex));
  EXPECT_EQ(world_.now(), 1min);
  world_.cut_off();
  EXPECT_EQ(failure_of_lock(mutex), ErrorCode::no_quorum);
  EXPECT_EQ(world_.now(), 1min + 4s);
  world_.restore();
  locks_ = world_.manager();
  EXPECT_EQ(failure_of_lock(mutex), ErrorCode::closed);
}

TEST_F(Application, SharedMutexesAndSemaphoresLimitTheirHolders) {
  SharedMutex ours(locks_, "a"), theirs(rival_, "a");
  const std::shared_lock reader(ours);
  EXPECT_TRUE(std::shared_lock(theirs, 1s));
  EXPECT_FALSE(theirs.try_lock_for(1s));
  Semaphore permits(locks_, "b", 2);
  EXPECT_TRUE(permits.try_acquire() && permits.try_acquire());
  EXPECT_FALSE(permits.try_acquire_for(3s));
  permits.release();
  EXPECT_TRUE(permits.try_acquire());
  EXPECT_EQ(world_.now(), 4s);
}

TEST_F(Application, CallbacksHaveRunWhenTheirCauseReturns) {
  std::optional<expected<Lease, Error>> first, second;
  start("a", {}, first);
  start("a", {}, second);
  ASSERT_TRUE(first && *first);
  EXPECT_FALSE(second);
  const std::stop_token given_up = (*first)->given_up();
  std::optional<Released> released;
  ASSERT_TRUE((*first)->release_async([&](Released result) { released = result; }));
  EXPECT_TRUE(given_up.stop_requested());
  EXPECT_EQ(released, Released::released);
  ASSERT_TRUE(second && *second);
  EXPECT_EQ(world_.owner("a"), (*second)->token());
}

TEST_F(Application, SeveralLocksAreAcquiredWithoutBlocking) {
  MultiLease both;
  auto busy = rival_.acquire("b");
  ASSERT_TRUE(locks_.acquire_all_async({"a", "b"}, {}, [&](auto lease) { both = std::move(*lease); }));
  EXPECT_FALSE(both);
  busy->release();
  ASSERT_TRUE(both);
  EXPECT_EQ(world_.owner("b"), both.tokens().at(1));
}

TEST_F(Application, NonBlockingCallsEndByStopRequestAndWithTheirManager) {
  const auto busy = rival_.acquire("a");
  auto held = locks_.acquire("b");
  std::stop_source stop;
  std::optional<expected<Lease, Error>> by_stop, by_end;
  start("a", {.stop = stop.get_token()}, by_stop);
  start("a", {}, by_end);
  stop.request_stop();
  ASSERT_TRUE(by_stop && !*by_stop);
  EXPECT_EQ(by_stop->error().code, ErrorCode::cancelled);
  locks_ = world_.manager();
  ASSERT_TRUE(by_end && !*by_end);
  EXPECT_EQ(by_end->error().code, ErrorCode::closed);
  EXPECT_EQ(held->release_async({}).error().code, ErrorCode::closed);
}

TEST_F(Application, AReaderProceedsWhenTheWriterAheadGivesUp) {
  const auto first_reader = rival_.acquire_shared("a");
  std::optional<expected<Lease, Error>> writer;
  start("a", {.wait = 1s}, writer);
  EXPECT_TRUE(locks_.acquire_shared("a"));
  EXPECT_EQ(world_.now(), 1s);
}

TEST_F(Application, CallbacksRunOnTheManagersThreadAndCannotBlock) {
  std::thread::id thread;
  std::optional<ErrorCode> inside;
  ASSERT_TRUE(locks_.acquire_async("a", {}, [&](auto) {
    thread = std::this_thread::get_id();
    inside = locks_.try_acquire("b").error().code;
  }));
  EXPECT_NE(thread, std::this_thread::get_id());
  EXPECT_EQ(inside, ErrorCode::wrong_thread);
  EXPECT_FALSE(world_.owner("a"));
}

TEST_F(Application, ACallbackMayNeedWhatItsCallerHasLocked) {
  std::mutex state;
  std::promise<void> callback;
  const auto called = callback.get_future();
  {
    const std::lock_guard outer(state);
    ASSERT_TRUE(locks_.acquire_async("a", {}, [&](auto) {
      const std::lock_guard inner(state);
      callback.set_value();
    }));
    EXPECT_EQ(called.wait_for(0s), std::future_status::timeout);
  }
  called.wait();
  locks_ = world_.manager();  // joins the thread, which may still use `state`
}

TEST_F(Application, ACallbackMayDestroyItsManager) {
  auto own = std::make_unique<LockManager>(world_.manager());
  auto busy = rival_.acquire("a");
  Lease kept;
  ASSERT_TRUE(own->acquire_async("a", {}, [&](auto lease) {
    kept = std::move(*lease);
    own.reset();
  }));
  busy->release();
  EXPECT_TRUE(kept.lost().stop_requested());
  EXPECT_FALSE(world_.owner("a"));
}

}  // namespace
}  // namespace redlock::test
