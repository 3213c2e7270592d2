// The non-blocking calls of LockManager, and the options that every call adapts.
#include <atomic>
#include <future>
#include <map>
#include <string>
#include <vector>

#include "tests/support/five_masters.h"

namespace redlock::test {
namespace {

class NonBlockingTest : public FiveMasters {
 protected:
  static std::future<expected<Lease, Error>> start(LockManager& locks, const char* name,
                                                   AcquireOptions how = {}) {
    const auto promise = std::make_shared<std::promise<expected<Lease, Error>>>();
    auto future = promise->get_future();
    EXPECT_TRUE(locks.acquire_async(name, std::move(how),
                                    [promise](auto lease) { promise->set_value(std::move(lease)); }));
    return future;
  }
  // Keeps the loop in a callback until the result is destroyed.
  static std::promise<void> stall(LockManager& locks) {
    std::promise<void> resume;
    std::promise<void> stalled;
    auto has_stalled = stalled.get_future();
    EXPECT_TRUE(locks.acquire_async("stall", {}, [&stalled, until = resume.get_future().share()](auto) {
      std::promise<void>(std::move(stalled)).set_value();
      until.wait();
    }));
    has_stalled.wait();
    return resume;
  }
  void flood(LockManager& locks, int calls, const AcquireOptions& how) {
    for (int i = 0; i < calls; ++i)
      EXPECT_TRUE(locks.acquire_async("order:" + std::to_string(i), how, [this](auto lease) {
        if (!lease) ++errors[lease.error().code];
        ++answers;
      }));
  }

  std::map<ErrorCode, int> errors;
  std::atomic<int> answers = 0;
};

TEST_F(NonBlockingTest, PendingCallsAreGrantedCancelledOrClosed) {
  std::optional locks = manager();
  auto held = locks->acquire("a").value();
  std::stop_source stop;
  auto cancelled = start(*locks, "a", {.stop = stop.get_token()});
  auto granted = start(*locks, "a");
  auto closed = start(*locks, "a");
  stop.request_stop();
  EXPECT_EQ(cancelled.get().error().code, ErrorCode::cancelled);
  EXPECT_EQ(granted.wait_for(0s), std::future_status::timeout);
  EXPECT_TRUE(held.release_async({}));
  auto next = granted.get().value();
  locks.reset();
  EXPECT_EQ(closed.get().error().code, ErrorCode::closed);
  EXPECT_EQ(next.release_async({}).error().code, ErrorCode::closed);
}

// The first calls time out before the loop reads the last ones, so only their number in the mailbox refuses
// these.
TEST_F(NonBlockingTest, AcquisitionsThatWaitForTheLoopArePendingButReleasesAreNot) {
  ClientOptions client = options();
  client.max_pending_calls = 9000;
  auto locks = manager(client);
  Lease lease = locks.acquire("a").value();
  {
    const auto stalled = stall(locks);
    EXPECT_TRUE(lease.release_async({}));
    flood(locks, 9100, {.wait = 100ms});
    std::this_thread::sleep_for(100ms);
  }
  ASSERT_TRUE(eventually([&] { return answers == 9100; }));
  EXPECT_EQ(errors, (std::map<ErrorCode, int>{{ErrorCode::overloaded, 100}, {ErrorCode::too_slow, 9000}}));
  EXPECT_TRUE(start(locks, "a").get());
}

TEST_F(NonBlockingTest, ThrottledCallsAreCancelledOrClosed) {
  for (const ErrorCode end : {ErrorCode::cancelled, ErrorCode::closed}) {
    std::optional locks = manager();
    std::stop_source stop;
    errors.clear();
    answers = 0;
    {
      const auto stalled = stall(*locks);
      flood(*locks, 3000, {.stop = stop.get_token()});
      if (end == ErrorCode::cancelled) stop.request_stop();
    }
    if (end == ErrorCode::closed) locks.reset();
    ASSERT_TRUE(eventually([&] { return answers == 3000; }));
    EXPECT_GE(errors[end], end == ErrorCode::cancelled ? 3000 : 0);  // the nodes may be faster than reset()
    EXPECT_EQ(errors.size(), 1U);
  }
}

TEST_F(NonBlockingTest, AnImmediateErrorRunsNoCallback) {
  auto locks = manager();
  const auto never = [](auto) { ADD_FAILURE(); };
  EXPECT_EQ(locks.acquire_async("", {}, never).error().code, ErrorCode::invalid);
  EXPECT_EQ(locks.acquire_async("a", {.ttl = 1h}, never).error().code, ErrorCode::invalid);
  EXPECT_EQ(locks.acquire_async("a", {}, nullptr).error().code, ErrorCode::invalid);
  EXPECT_EQ(locks.acquire_permit_async("a", 0, {}, never).error().code, ErrorCode::invalid);
  EXPECT_EQ(locks.acquire_all_async({}, {}, never).error().code, ErrorCode::invalid);
  EXPECT_EQ(Lease().release_async(never).error().code, ErrorCode::lost);
}

TEST_F(NonBlockingTest, CallbacksRunOnTheLoopThreadWhileBlockingCallersBorrowTheLoop) {
  auto locks = manager();
  const std::jthread borrower([&](const std::stop_token& stop) {
    while (!stop.stop_requested()) locks.acquire("other").value().release();
  });
  for (int round = 0; round < 50; ++round) {
    std::atomic<bool> released = false;
    ASSERT_TRUE(locks.acquire_all_async({"a"}, {}, [&](auto lease) {
      EXPECT_EQ(locks.try_acquire("b").error().code, ErrorCode::wrong_thread);
      lease.value().release_async([&](Released result) { released = result == Released::released; });
    }));
    ASSERT_TRUE(eventually([&] { return released.load(); }));
  }
}

TEST_F(NonBlockingTest, AcceptsBareAddressesAShortMaxTtlAndAnUnlimitedWait) {
  ClientOptions client = options();
  for (std::string& node : client.nodes) node.erase(0, std::string_view("redis://").size());
  client.max_ttl = 5s;
  auto locks = manager(client);
  const AcquireOptions forever{.wait = std::chrono::milliseconds::max()};
  EXPECT_LE(locks.acquire("a", forever).value().valid_for(), 5s);
  EXPECT_LE(locks.acquire_all({"a", "b"}, forever).value().valid_for(), 5s);
  auto lease = start(locks, "a", forever).get().value();
  EXPECT_EQ(lease.extend(10s).error().code, ErrorCode::invalid);
  EXPECT_EQ(locks.acquire("b", {.ttl = 6s}).error().code, ErrorCode::invalid);
  EXPECT_EQ(locks.acquire("b", {.watchdog = false}).error().code, ErrorCode::invalid);
  client.nodes.front().insert(0, "rediss://");
  EXPECT_TRUE(validate(client)) << "the bare addresses may be meant to use TLS";
}

}  // namespace
}  // namespace redlock::test
