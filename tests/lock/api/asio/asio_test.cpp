// redlock/asio.h follows Asio's conventions. This file is compiled for standalone Asio and for Boost.
#include "redlock/asio.h"

#include <array>
#include <atomic>
#include <future>

#include "tests/support/five_masters.h"
#include "tests/support/granted.h"

#if REDLOCK_BOOST_ASIO
#include <boost/asio/experimental/awaitable_operators.hpp>
namespace asio = boost::asio;
#else
#include <asio/experimental/awaitable_operators.hpp>
#endif

namespace redlock::test {
namespace {

using asio::use_awaitable;
using namespace asio::experimental::awaitable_operators;
using Acquired = expected<Lease, Error>;
constexpr int kCoroutines = 1000;

class AsioTest : public FiveMasters {
 protected:
  void TearDown() override {
    io_.reset();
    manager_.reset();
    FiveMasters::TearDown();
  }
  AsioLocks locks() { return {io_->get_executor(), *manager_}; }
  void spawn(asio::awaitable<void> coroutine) {
    asio::co_spawn(asio::make_strand(*io_), std::move(coroutine),
                   [](const std::exception_ptr& error) { EXPECT_FALSE(error); });
  }
  void run_on_four_threads(const std::function<void()>& meanwhile = [] {}) {
    std::array<std::jthread, 4> threads;
    for (auto& thread : threads) thread = std::jthread([this] { io_->run(); });
    meanwhile();
  }

  std::optional<LockManager> manager_ = manager();
  std::optional<asio::io_context> io_{std::in_place};
};

asio::awaitable<void> pause_for(std::chrono::milliseconds time) {
  asio::steady_timer timer(co_await asio::this_coro::executor, time);
  co_await timer.async_wait(use_awaitable);
}

// Only the lock protects `counter`, and the coroutine yields between reading and writing it.
asio::awaitable<void> increment(AsioLocks locks, std::string name, int& counter, std::stop_source stop) {
  auto lease =
      co_await locks.async_acquire(name, {.stop = stop.get_token(), .note = "counts"}, use_awaitable);
  if (!lease) co_return;
  const int seen = counter;
  co_await pause_for(1ms);
  counter = seen + 1;
  const Released released = co_await locks.async_release(std::move(*lease), use_awaitable);
  EXPECT_EQ(released, Released::released);
}

TEST_F(AsioTest, AThousandCoroutinesOfTwoManagersCountExactly) {
  auto other = manager();
  const std::array<AsioLocks, 2> clients{locks(), AsioLocks(io_->get_executor(), other)};
  const std::stop_source never;
  std::array<int, 5> counters{};
  for (int i = 0; i < kCoroutines; ++i)
    spawn(increment(clients[i % 2], std::to_string(i % 5), counters[i % 5], never));
  run_on_four_threads();
  for (const int counter : counters) EXPECT_EQ(counter, kCoroutines / 5);
}

TEST_F(AsioTest, CoroutinesThatWaitTogetherNeedFewerGrantsFromTheNodesThanLeases) {
  servers()[0].command({"CONFIG", "RESETSTAT"});
  const std::stop_source never;
  int counter = 0;
  for (int i = 0; i < 50; ++i) spawn(increment(locks(), "a", counter, never));
  run_on_four_threads();
  EXPECT_EQ(counter, 50);
  const std::string calls = servers()[0].command({"INFO", "commandstats"});
  const std::string field = "cmdstat_set:calls=";
  EXPECT_LT(std::stoi(calls.substr(calls.find(field) + field.size())), 50);
}

asio::awaitable<void> acquire_within(AsioLocks locks, std::string name, std::chrono::milliseconds time,
                                     std::atomic<int>& timeouts) {
  const auto first = co_await (locks.async_acquire(name, {}, use_awaitable) || pause_for(time));
  if (first.index() == 1) ++timeouts;
}

TEST_F(AsioTest, AThousandWaitsAreCancelledThroughTheirSlots) {
  const auto held = manager_->acquire("a").value();
  std::atomic<int> timeouts = 0;
  for (int i = 0; i < kCoroutines; ++i) spawn(acquire_within(locks(), "a", 1ms * (i % 20), timeouts));
  run_on_four_threads();
  EXPECT_EQ(timeouts, kCoroutines);
}

TEST_F(AsioTest, CancellationsThatRaceWithGrantsLeaveNoLockBehind) {
  std::atomic<int> timeouts = 0;
  for (int i = 0; i < kCoroutines; ++i)
    spawn(acquire_within(locks(), std::to_string(i), 1ms * (i % 100), timeouts));
  run_on_four_threads();
  EXPECT_TRUE(eventually([] { return servers().key_count() == 0; }));
}

// The first coroutine for a name keeps the lock until it is lost.
asio::awaitable<void> hold(AsioLocks locks, std::string name, std::atomic<int>& holders,
                           std::shared_ptr<void> /*alive*/) {
  const auto lease = co_await locks.async_acquire(name, {}, use_awaitable);
  if (!lease) {
    EXPECT_EQ(lease.error().code, ErrorCode::closed);
    co_return;
  }
  ++holders;
  co_await locks.async_wait_lost(*lease, use_awaitable);
}

TEST_F(AsioTest, DestroyingTheManagerCompletesEveryOperation) {
  std::atomic<int> holders = 0;
  const auto alive = std::make_shared<int>();
  for (int i = 0; i < kCoroutines; ++i) spawn(hold(locks(), std::to_string(i % 10), holders, alive));
  io_->poll();  // starts every acquisition
  run_on_four_threads([&] {
    EXPECT_TRUE(eventually([&] { return holders == 10; }));
    manager_.reset();
  });
  EXPECT_EQ(alive.use_count(), 1);
}

TEST_F(AsioTest, DestroyingTheContextDestroysHandlersAndReleasesTheirLocks) {
  std::atomic<int> holders = 0;
  const auto alive = std::make_shared<int>();
  for (int i = 0; i < kCoroutines; ++i) spawn(hold(locks(), std::to_string(i % 500), holders, alive));
  run_on_four_threads([&] {
    EXPECT_TRUE(eventually([&] { return holders >= 10; }));
    io_->stop();
  });
  io_.reset();
  EXPECT_EQ(alive.use_count(), 1);
  EXPECT_TRUE(eventually([] { return servers().key_count() == 0; }));
}

TEST_F(AsioTest, AHandlerRunsOnItsOwnExecutorEvenAfterAnImmediateError) {
  asio::io_context own;
  std::optional<Acquired> result;
  auto handler = [&, move_only = std::make_unique<int>()](Acquired given) { result = std::move(given); };
  locks().async_acquire("", {}, asio::bind_executor(own, std::move(handler)));
  own.poll();
  EXPECT_FALSE(own.stopped()) << "the operation is outstanding work";
  io_->run();
  EXPECT_FALSE(result);
  own.run();
  EXPECT_EQ(result.value().error().code, ErrorCode::invalid);
}

TEST_F(AsioTest, AStopTokenCancelsAndTheSlotCanBeReusedAtOnce) {
  const auto held = manager_->acquire("a").value();
  std::stop_source stop;
  asio::cancellation_signal signal;
  const AcquireOptions named{.stop = stop.get_token()};
  std::optional<Acquired> result;
  locks().async_acquire("a", named, asio::bind_cancellation_slot(signal.slot(), [&](Acquired given) {
                          result = std::move(given);
                        }));
  stop.request_stop();
  bool reached_next_operation = false;
  signal.slot().assign([&](asio::cancellation_type_t) { reached_next_operation = true; });
  io_->run();
  EXPECT_EQ(result.value().error().code, ErrorCode::cancelled);
  signal.emit(asio::cancellation_type::terminal);
  EXPECT_TRUE(reached_next_operation);
}

TEST_F(AsioTest, AWaitForLossEndsWithTheLeaseOrIsAborted) {
  const auto expiring = manager_->acquire("a", {.ttl = 2s, .watchdog = false}).value();
  const auto kept = manager_->acquire("b").value();
  auto released = manager_->acquire("c").value();
  std::array<asio::cancellation_signal, 4> signals;
  std::array<int, 4> codes{-1, -1, -1, -1};
  const auto wait = [&](int i, const Lease& lease) {
    locks().async_wait_lost(lease, asio::bind_cancellation_slot(
                                       signals[i].slot(), [&, i](auto code) { codes[i] = code.value(); }));
  };
  wait(0, expiring);
  wait(1, kept);
  wait(2, released);
  wait(3, Lease());
  signals[1].emit(asio::cancellation_type::total);
  released.release();
  io_->run();
  constexpr int kAborted = asio::error::operation_aborted;
  EXPECT_EQ(codes, (std::array{0, kAborted, kAborted, 0}));
  EXPECT_EQ(expiring.valid_for(), 0ms);
}

struct Allocations {
  int total = 0;
  int live = 0;
  std::thread::id thread = std::this_thread::get_id();
};

template <class T>
struct CountingAllocator {
  using value_type = T;
  explicit CountingAllocator(Allocations& counts) : counted(&counts) {}
  template <class U>
  CountingAllocator(const CountingAllocator<U>& other)
      : counted(other.counted) {}  // NOLINT(google-explicit-constructor)
  T* allocate(std::size_t n) {
    EXPECT_EQ(std::this_thread::get_id(), counted->thread);
    ++counted->total;
    ++counted->live;
    return std::allocator<T>().allocate(n);
  }
  void deallocate(T* memory, std::size_t n) {
    EXPECT_EQ(std::this_thread::get_id(), counted->thread);
    --counted->live;
    std::allocator<T>().deallocate(memory, n);
  }
  bool operator==(const CountingAllocator&) const = default;
  Allocations* counted;
};

struct CountedHandler {
  using allocator_type = CountingAllocator<void>;
  [[nodiscard]] allocator_type get_allocator() const { return allocator_type(*counted); }
  void operator()(const auto&) const { EXPECT_EQ(counted->live, 0); }
  Allocations* counted;
};

TEST_F(AsioTest, OperationsUseTheHandlersAllocatorAndFreeItsMemoryFirst) {
  asio::io_context own;
  std::array<Allocations, 4> counts;
  locks().async_acquire("a", {}, CountedHandler{&counts[0]});
  locks().async_release(manager_->acquire("b").value(), CountedHandler{&counts[1]});
  locks().async_wait_lost(Lease(), CountedHandler{&counts[2]});
  locks().async_acquire("c", {}, asio::bind_executor(own.get_executor(), CountedHandler{&counts[3]}));
  io_->run();
  EXPECT_EQ(counts[3].live, 1) << "the other context has queued the handler";
  own.run();
  for (const Allocations& each : counts) EXPECT_GT(each.total, 0);

  Allocations abandoned;
  locks().async_acquire("d", {}, CountedHandler{&abandoned});
  io_.reset();
  EXPECT_EQ(abandoned.live, 0);
}

// Asks for the executor of an operation, as cancel_after does in Asio 1.31 and later.
struct ExecutorProbe {};

}  // namespace
}  // namespace redlock::test

template <class Signature>
class asio::async_result<redlock::test::ExecutorProbe, Signature> {
 public:
  template <class Initiation>
  static typename Initiation::executor_type initiate(const Initiation& initiation, const auto&...) {
    return initiation.get_executor();
  }
};

namespace redlock::test {
namespace {

TEST_F(AsioTest, EveryOperationTellsItsExecutorToCompletionTokens) {
  const ExecutorProbe probe;
  for (const auto& executor :
       {locks().async_acquire("a", {}, probe), locks().async_acquire_shared("a", {}, probe),
        locks().async_acquire_permit("a", 2, {}, probe), locks().async_acquire_all({"a"}, {}, probe),
        locks().async_release(Lease(), probe), locks().async_wait_lost(Lease(), probe)})
    EXPECT_TRUE(executor == locks().get_executor());
}

#if ASIO_VERSION >= 103100 || BOOST_ASIO_VERSION >= 103100
asio::awaitable<void> time_out(AsioLocks locks, const Lease& held) {
  const auto lease = co_await locks.async_acquire("a", {}, asio::cancel_after(10ms));
  EXPECT_EQ(lease.error().code, ErrorCode::cancelled);
  const auto [code] = co_await locks.async_wait_lost(held, asio::cancel_after(10ms, asio::as_tuple));
  EXPECT_EQ(code, asio::error::operation_aborted);
  auto call = locks.with_lock("b", {}, [] { return pause_for(1h); });
  const auto result = co_await asio::co_spawn(co_await asio::this_coro::executor, std::move(call),
                                              asio::cancel_after(200ms, use_awaitable));
  EXPECT_EQ(result.error().code, ErrorCode::cancelled);
}

TEST_F(AsioTest, CancelAfterLimitsAnOperation) {
  const auto held = manager_->acquire("a").value();
  spawn(time_out(locks(), held));
  io_->run();
}
#endif

TEST_F(AsioTest, EveryKindOfLockWorksWithFutures) {
  auto shared = locks().async_acquire_shared("a", {}, asio::use_future);
  auto permit = locks().async_acquire_permit("b", 2, {}, asio::use_future);
  auto all = locks().async_acquire_all({"c", "d"}, {}, asio::use_future);
  io_->run();
  EXPECT_TRUE(manager_->acquire_shared("a", {.wait = 20s}));
  EXPECT_TRUE(manager_->acquire_permit("b", 2, {.wait = 20s}));
  for (const char* name : {"a", "b", "c", "d"}) EXPECT_FALSE(granted(manager_->try_acquire(name))) << name;
  auto released = locks().async_release(all.get().value(), asio::use_future);
  io_->restart();
  io_->run();
  EXPECT_EQ(released.get(), Released::released);
}

}  // namespace
}  // namespace redlock::test
