// Several locks at once on real servers: all or none, with one fencing token, even while servers are killed.
// These are rules S9 and L6 of docs/internals/protocol.md.
#include "redlock/multi_lease.h"

#include <gtest/gtest.h>

#include <array>
#include <atomic>
#include <mutex>
#include <optional>
#include <string>
#include <thread>
#include <vector>

#include "redlock/async_client.h"
#include "redlock/lock_manager.h"
#include "tests/support/five_masters.h"
#include "tests/support/own_loop.h"
#include "tests/support/verify/crossings.h"

namespace redlock::test {
namespace {

using Names = std::vector<std::string>;

class MultiLeaseTest : public FiveMasters {};

TEST_F(MultiLeaseTest, HoldsAllLocksUntilTheRelease) {
  auto locks = manager();
  leaves_keys();  // the fencing counters stay for a day
  auto both = locks.acquire_all({"a", "b", "a"}, {.fencing = true});
  ASSERT_TRUE(both) << both.error().message();
  EXPECT_TRUE(*both);
  EXPECT_EQ(both->names(), (Names{"a", "b"})) << "a name that occurs twice counts once";
  EXPECT_GT(both->valid_for(), 0ms);
  EXPECT_TRUE(both->fencing_token());
  ASSERT_TRUE(eventually([] { return copies("a") == 5 && copies("b") == 5; }));  // three votes suffice
  for (std::size_t i = 0; i < 2; ++i)
    EXPECT_EQ(servers()[0].command({"GET", "lock:" + both->names()[i]}), both->tokens()[i].to_string());
  EXPECT_TRUE(both->extend(20s));
  EXPECT_GT(both->valid_for(), 10s);
  EXPECT_EQ(both->release(), Released::released);
  EXPECT_FALSE(*both);
  EXPECT_TRUE(both->names().empty());
}

TEST_F(MultiLeaseTest, TakesAllLocksOrNone) {
  auto one = manager();
  auto two = manager();
  leaves_keys();  // the fencing counters stay for a day
  auto b = one.acquire("b", {.fencing = true});
  ASSERT_TRUE(b) << b.error().message();
  const auto refused = two.acquire_all({"a", "b"}, {.wait = 0ms});
  ASSERT_FALSE(refused);
  EXPECT_EQ(refused.error().code, ErrorCode::contended);
  EXPECT_EQ(refused.error().detail, "'b'");
  EXPECT_EQ(refused.error().lock, "b");
  EXPECT_TRUE(eventually([] { return copies("a") == 0; }));
  const auto earlier = *b->fencing_token();
  std::jthread release([&] { b->release(); });
  auto both = two.acquire_all({"a", "b"}, {.fencing = true});
  ASSERT_TRUE(both) << both.error().message();
  EXPECT_GT(*both->fencing_token(), earlier);
}

TEST_F(MultiLeaseTest, IfOneLockIsTakenAwayAllAreLost) {
  auto locks = manager();
  auto both = locks.acquire_all({"a", "b"}, {.ttl = 3s});
  ASSERT_TRUE(both) << both.error().message();
  for (int i = 0; i < 5; ++i) servers()[i].command({"SET", "lock:b", "another", "PX", "60000"});
  leaves_keys();
  EXPECT_TRUE(eventually([&] { return both->lost().stop_requested(); }));
  EXPECT_EQ(both->valid_for(), 0ms);
  EXPECT_TRUE(eventually([] { return copies("a") == 0; }));
}

TEST_F(MultiLeaseTest, EachLockCanBeAdoptedByItself) {
  auto locks = manager();
  leaves_keys();  // the fencing counters stay for a day
  auto both = locks.acquire_all({"a", "b"}, {.fencing = true});
  ASSERT_TRUE(both) << both.error().message();
  const auto fencing = both->fencing_token();
  const auto given = both->detach();
  ASSERT_EQ(given.size(), 2U);
  auto other = manager();
  for (const Detached& one : given) {
    EXPECT_EQ(one.fencing_token, fencing);
    auto lease = other.adopt(one);
    ASSERT_TRUE(lease) << lease.error().message();
  }
}

// g++ 12 cannot compile a list in braces inside a coroutine, so the names are an argument.
Task take_both(AsyncClient& client, const Names& names, std::optional<Released>& released) {
  auto both = co_await client.acquire_all(names);
  if (!both || both->names() != names || both->tokens().size() != 2) co_return;
  if (const auto result = co_await both->release()) released = *result;
}

TEST_F(MultiLeaseTest, WorksWithCallbacksAndCoroutines) {
  OwnLoop loop;
  auto client = AsyncClient::create(loop, options());
  ASSERT_TRUE(client) << client.error().message();
  std::optional<Released> released;
  const Names names = {"a", "b"};
  const Task task = take_both(*client, names, released);
  ASSERT_TRUE(loop.run_until([&] { return released.has_value(); }));
  EXPECT_EQ(released, Released::released);

  std::optional<AsyncMultiLease> held;
  const auto keep = [&](expected<AsyncMultiLease, Error> both) { held = std::move(*both); };
  ASSERT_TRUE(client->acquire_all({"b", "a"}, {}, keep));
  ASSERT_TRUE(loop.run_until([&] { return held.has_value(); }));
  std::optional<Error> error;
  const auto call = client->acquire_all(
      {"a", "c"}, {}, [&](const expected<AsyncMultiLease, Error>& both) { error = both.error(); });
  ASSERT_TRUE(call);
  client->cancel(*call);
  ASSERT_TRUE(loop.run_until([&] { return error.has_value(); }));
  EXPECT_EQ(error->code, ErrorCode::cancelled);
  EXPECT_FALSE(client->acquire_all({}, {}, keep)) << "an empty list";
  held.reset();
  client = unexpected<Error>(Error{});
}

// Five locks form a ring. Ten callers take two neighbouring locks each, in either order, so they could wait
// for each other for ever. Meanwhile one server after the other is killed and started again. All callers must
// still get their locks.
TEST(MultiLeaseRing, AllAreServedWhileServersAreKilled) {
  constexpr int kLocks = 5;
  constexpr int kCallers = 10;
  constexpr int kSections = 8;
  RedisServers servers(5, RedisOptions{});  // durable: the guard is off, so they must not forget locks
  ClientOptions options;
  options.guard.enabled = false;
  options.nodes = servers.urls();
  std::mutex mutex;
  verify::Crossings crossings;
  std::array<std::atomic<int>, kLocks> holders{};
  std::atomic<int> overlaps = 0;
  std::atomic<int> sections = 0;
  const auto now = [] {
    return std::chrono::duration_cast<verify::TrueTime>(Clock::now().time_since_epoch());
  };
  {
    std::vector<std::jthread> callers;
    for (int i = 0; i < kCallers; ++i)
      callers.emplace_back([&, i] {
        auto locks = LockManager::create(options);
        Names names = {std::to_string(i % kLocks), std::to_string((i + 1) % kLocks)};
        for (int section = 0; section < kSections; ++section) {
          std::swap(names[0], names[1]);
          const auto call = [&] {
            const std::lock_guard lock(mutex);
            return crossings.waits(names, now());
          }();
          auto both = locks->acquire_all(names, {.ttl = 20s});
          if (!both) return;
          for (const std::string& name : names) overlaps += holders[std::stoul(name)]++ == 0 ? 0 : 1;
          {
            const std::lock_guard lock(mutex);
            crossings.granted(call, now());
          }
          std::this_thread::sleep_for(5ms);
          for (const std::string& name : names) --holders[std::stoul(name)];
          both->release();
          ++sections;
        }
      });
    for (int i = 0; sections < kCallers * kSections && i < 200; ++i) {
      servers[i % 5].kill();
      std::this_thread::sleep_for(50ms);
      servers[i % 5].start();
      std::this_thread::sleep_for(100ms);
    }
  }
  EXPECT_EQ(sections, kCallers * kSections);
  EXPECT_EQ(overlaps, 0);
  EXPECT_TRUE(crossings.violations(SIZE_MAX).empty());
  RecordProperty("most_overtaken", std::to_string(crossings.max_overtaken()));
  std::printf("nobody was overtaken more than %zu times\n", crossings.max_overtaken());
}

}  // namespace
}  // namespace redlock::test
