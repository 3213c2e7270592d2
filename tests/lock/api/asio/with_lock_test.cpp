// AsioLocks::with_lock() releases its lock however the work ends, and cancels the work if the lease is lost.
#include <atomic>
#include <future>
#include <stdexcept>

#include "redlock/asio.h"
#include "tests/support/five_masters.h"

#if REDLOCK_BOOST_ASIO
namespace asio = boost::asio;
#endif

namespace redlock::test {
namespace {

class AsioWithLock : public FiveMasters {
 protected:
  // Runs the context until it has no work left, which includes the wait for a loss.
  template <class T>
  T run(asio::awaitable<T> call) {
    std::optional<T> result;
    std::exception_ptr thrown;
    auto done = [&](const std::exception_ptr& error, T value) {
      thrown = error;
      result.emplace(std::move(value));
    };
    asio::co_spawn(io_, std::move(call), asio::bind_cancellation_slot(signal_.slot(), done));
    io_.restart();
    io_.run_for(30s);
    EXPECT_TRUE(io_.stopped());
    if (thrown) std::rethrow_exception(thrown);
    return std::move(result.value());
  }
  void cancel_soon() {
    asio::post(io_, [this] { signal_.emit(asio::cancellation_type::terminal); });
  }
  // Delays writes, but not on_majority(), which thus shows whether a call has waited for its release.
  static void delay_release() {
    for (int i = 0; i < 5; ++i) servers()[i].command({"CLIENT", "PAUSE", "300", "WRITE"});
  }

  std::optional<LockManager> manager_ = manager();
  asio::cancellation_signal signal_;
  asio::io_context io_;
  const AsioLocks locks_{io_.get_executor(), *manager_};
};

asio::awaitable<void> work_for(std::chrono::milliseconds time) {
  asio::steady_timer timer(co_await asio::this_coro::executor, time);
  co_await timer.async_wait(asio::use_awaitable);
}

TEST_F(AsioWithLock, ReturnsTheValueAfterTheRelease) {
  const auto result =
      run(locks_.with_lock("a", {}, [](const Lease& lease) -> asio::awaitable<std::unique_ptr<std::string>> {
        co_await work_for(1ms);
        EXPECT_TRUE(on_majority("a"));
        delay_release();
        co_return std::make_unique<std::string>(lease.name());
      }));
  EXPECT_EQ(*result.value(), "a");
  EXPECT_FALSE(on_majority("a"));
}

TEST_F(AsioWithLock, AnExceptionPropagatesAfterTheRelease) {
  const auto fail = []() -> asio::awaitable<void> {
    co_await work_for(1ms);
    delay_release();
    throw std::logic_error("failed");
  };
  EXPECT_THROW(run(locks_.with_lock("a", {}, fail)), std::logic_error);
  EXPECT_FALSE(on_majority("a"));
}

TEST_F(AsioWithLock, TheWorkDoesNotRunWithoutTheLock) {
  const auto held = manager_->acquire("a").value();
  const auto never = [] {
    ADD_FAILURE();
    return work_for(0ms);
  };
  EXPECT_EQ(run(locks_.with_lock("a", {.wait = 0s}, never)).error().code, ErrorCode::contended);
  const auto granted = [&](bool then_lost) -> asio::awaitable<expected<Lease, Error>> {
    auto lease = manager_->acquire("b");
    then_lost ? manager_.reset() : signal_.emit(asio::cancellation_type::terminal);
    co_return lease;
  };
  EXPECT_EQ(run(locks_.with_lock(granted(false), never)).error().code, ErrorCode::cancelled);
  EXPECT_EQ(run(locks_.with_lock(granted(true), never)).error().code, ErrorCode::lost);
}

TEST_F(AsioWithLock, ALossCancelsTheWork) {
  const auto work = [&](const MultiLease&) {
    manager_.reset();
    return work_for(1h);
  };
  const auto result =
      run(locks_.with_lock(locks_.async_acquire_all({"a", "b"}, {}, asio::use_awaitable), work));
  EXPECT_EQ(result.error().code, ErrorCode::lost);
}

TEST_F(AsioWithLock, ALossIsReportedEvenIfTheWorkFinishes) {
  const auto work = [&]() -> asio::awaitable<int> {
    manager_.reset();
    co_return 1;
  };
  EXPECT_EQ(run(locks_.with_lock("a", {}, work)).error().code, ErrorCode::lost);
}

TEST_F(AsioWithLock, ALossHidesNoOtherException) {
  const auto work = [&]() -> asio::awaitable<void> {
    manager_.reset();
    throw std::logic_error("failed");
    co_return;
  };
  EXPECT_THROW(run(locks_.with_lock("a", {}, work)), std::logic_error);
}

TEST_F(AsioWithLock, CancelledWorkKeepsTheLockUntilItHasFinished) {
  bool aborted = false;
  const auto work = [&]() -> asio::awaitable<void> {
    cancel_soon();
    asio::steady_timer timer(co_await asio::this_coro::executor, 1h);
    try {
      co_await timer.async_wait(asio::use_awaitable);
    } catch (const std::exception&) {
      aborted = true;
    }
    co_await asio::this_coro::reset_cancellation_state();
    co_await work_for(100ms);
    EXPECT_TRUE(on_majority("a"));
  };
  EXPECT_TRUE(run(locks_.with_lock("a", {}, work)));
  EXPECT_TRUE(aborted);
}

TEST_F(AsioWithLock, ACancellationIsReportedAfterTheRelease) {
  const auto work = [&] {
    delay_release();
    cancel_soon();
    return work_for(1h);
  };
  EXPECT_EQ(run(locks_.with_lock("a", {}, work)).error().code, ErrorCode::cancelled);
  EXPECT_FALSE(on_majority("a"));
}

TEST_F(AsioWithLock, DestroyingTheContextReleasesTheLock) {
  {
    asio::io_context io;
    const auto work = [&] {
      io.stop();
      return work_for(1h);
    };
    asio::co_spawn(io, AsioLocks(io.get_executor(), *manager_).with_lock("a", {}, work),
                   asio::bind_cancellation_slot(signal_.slot(), asio::detached));
    io.run();
  }
  EXPECT_TRUE(eventually([] { return servers().key_count() == 0; }));
}

TEST_F(AsioWithLock, LossesCancelWorkOnAThreadPoolWithoutAStrand) {
  constexpr int kCalls = 200;
  std::atomic<int> started = 0;
  std::atomic<int> lost = 0;
  const auto work = [&]() -> asio::awaitable<void> {
    ++started;
    while (true) co_await work_for(20ms);
  };
  asio::thread_pool pool(4);
  for (int i = 0; i < kCalls; ++i)
    asio::co_spawn(pool, AsioLocks(pool.get_executor(), *manager_).with_lock(std::to_string(i), {}, work),
                   [&](const std::exception_ptr&, const expected<void, Error>& result) {
                     if (!result && result.error().code == ErrorCode::lost) ++lost;
                   });
  EXPECT_TRUE(eventually([&] { return started == kCalls; }));
  manager_.reset();
  pool.join();
  EXPECT_EQ(lost, kCalls);
}

}  // namespace
}  // namespace redlock::test
