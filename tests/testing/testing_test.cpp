// Tests the lock manager that users can put in place of the real one in their unit tests. It runs in memory,
// and behaves as real nodes would, on a clock that the test moves.
#include "redlock/testing.h"

#include <gtest/gtest.h>

#include <future>
#include <mutex>
#include <optional>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "redlock/lock_manager.h"

namespace {

using namespace std::chrono_literals;
using redlock::AcquireOptions;
using redlock::ErrorCode;
using redlock::Lease;
using redlock::LockManager;
using redlock::Released;
using redlock::testing::World;

// Code that uses locks, as in a user's program. It must compile with the real lock manager and with the one
// in memory.
template <class Manager>
std::string use_all(Manager& locks) {
  auto once = locks.try_acquire("a");
  if (!once) return once.error().message();
  once->release();
  auto lease = locks.acquire("a", {.ttl = 3s});
  if (!lease || !*lease) return "not acquired";
  if (!lease->extend(5s) || lease->valid_for() <= 3s || lease->lost().stop_requested()) return "not extended";
  if (lease->nodes().size() > locks.nodes()) return "more reports than nodes";
  if (lease->fencing_token()) return "a token that nobody asked for";
  auto fenced = locks.acquire("f", {.ttl = 3s, .fencing = true});
  if (!fenced || !fenced->fencing_token()) return "no fencing token";
  const auto first = fenced->fencing_token();
  auto carried = locks.adopt(fenced->detach());
  if (!carried || carried->fencing_token() != first) return "a fencing token was not adopted";
  if (const auto twice = locks.adopt("f", carried->token())) return "adopted twice";
  carried = locks.adopt(carried->detach());
  if (!carried) return "not adopted after another detach";
  carried->release();
  if (locks.acquire("f", {.fencing = true})->fencing_token() <= first)
    return "a fencing token that does not grow";
  auto both = locks.acquire_all({"b", "c", "b"}, {.ttl = 3s, .fencing = true});
  if (!both || !*both || both->names() != std::vector<std::string>{"b", "c"}) return "not acquired together";
  if (!both->extend(5s) || both->valid_for() <= 3s || !both->fencing_token()) return "not extended together";
  if (both->release() != Released::released || both->lost().stop_possible()) return "not released together";
  const redlock::Detached given = lease->detach();
  auto adopted = locks.adopt(given.name, given.token);
  if (!adopted || adopted->name() != "a" || adopted->token() != given.token) return "not adopted";
  if (adopted->release() != Released::released) return "not released";
  const auto doubled = locks.with_lock("a", {}, [](const Lease&) { return 21 * 2; });
  const auto nothing = locks.with_lock("a", {}, [](const Lease&) {});
  return doubled && *doubled == 42 && nothing ? "" : "not under lock";
}
[[maybe_unused]] std::string (*const for_real)(redlock::LockManager&) = &use_all<redlock::LockManager>;

// Waits until `waiting` calls wait for the lock. Other threads make these calls, so this takes real time. The
// rest of this file uses the simulated clock.
bool comes(const World& world, const std::string& name, std::size_t waiting) {
  for (int i = 0; i < 30000 && world.waiting(name) != waiting; ++i) std::this_thread::sleep_for(1ms);
  return world.waiting(name) == waiting;
}

TEST(TestingManager, HasTheInterfaceOfTheRealOne) {
  World world;
  LockManager locks = world.manager();
  EXPECT_EQ(use_all(locks), "");
  EXPECT_FALSE(world.owner("a"));
}

TEST(TestingManager, ADetachedLeaseIsKeptForAFullTtl) {
  World world;
  LockManager locks = world.manager();
  auto lease = locks.acquire("a", {.ttl = 3s});
  ASSERT_TRUE(lease);
  world.advance(900ms);
  lease->detach();
  world.advance(2900ms);
  EXPECT_TRUE(world.owner("a"));
  world.advance(200ms);
  EXPECT_FALSE(world.owner("a"));
}

TEST(TestingManager, OneHolderAtATime) {
  World world;
  LockManager locks = world.manager(), others = world.manager();
  auto lease = locks.acquire("a");
  ASSERT_TRUE(lease);
  EXPECT_EQ(world.owner("a"), lease->token());
  EXPECT_EQ(others.try_acquire("a").error().code, ErrorCode::contended);
  EXPECT_TRUE(others.try_acquire("b"));
  lease = Lease();
  EXPECT_TRUE(others.try_acquire("a"));
}

TEST(TestingManager, TheWatchdogExtendsTheLeaseUntilNodesAreCutOff) {
  World world;
  LockManager locks = world.manager();
  auto lease = locks.acquire("a", {.ttl = 10s});
  ASSERT_TRUE(lease);
  EXPECT_EQ(lease->valid_for(), 9898ms);
  world.advance(1h);
  EXPECT_GT(lease->valid_for(), 6s);
  std::optional<std::chrono::milliseconds> lost_at;
  const std::stop_callback on_lost(lease->lost(), [&] { lost_at = world.now(); });
  world.cut_off();
  const auto end = world.now() + lease->valid_for();
  EXPECT_EQ(lease->extend().error().code, ErrorCode::no_quorum);
  world.advance(20s);
  ASSERT_TRUE(lost_at);
  EXPECT_GE(*lost_at, end);  // at the time of the loss, not at the time to which the test moved the clock
  EXPECT_LE(*lost_at, end + 1ms);
  EXPECT_EQ(lease->valid_for(), 0ms);
  world.restore();
  EXPECT_EQ(lease->extend().error().code, ErrorCode::lost);
  EXPECT_EQ(lease->release(), Released::already_gone);
}

TEST(TestingManager, ALeaseSurvivesAShortOutage) {
  World world;
  LockManager locks = world.manager();
  auto lease = locks.acquire("a", {.ttl = 10s});
  world.cut_off();
  world.advance(8s);
  world.restore();
  world.advance(1min);
  EXPECT_GT(lease->valid_for(), 0ms);
}

TEST(TestingManager, KeysOfALostLeaseStayUntilTheyExpire) {
  World world;
  LockManager locks = world.manager(), others = world.manager();
  auto lease = locks.acquire("a", {.ttl = 10s, .watchdog = false});
  world.cut_off();
  world.advance(9950ms);
  EXPECT_TRUE(lease->lost().stop_requested());
  world.restore();
  EXPECT_EQ(others.try_acquire("a").error().code, ErrorCode::contended);
  world.advance(50ms);
  EXPECT_TRUE(others.try_acquire("a"));
}

TEST(TestingManager, MaxHoldEndsTheLease) {
  World world;
  LockManager locks = world.manager();
  auto lease = locks.acquire("a", {.max_hold = 1min});
  world.advance(59s);
  EXPECT_EQ(lease->valid_for(), 1s);
  world.advance(1s);
  EXPECT_TRUE(lease->lost().stop_requested());
  EXPECT_FALSE(world.owner("a"));
}

TEST(TestingManager, MinHoldKeepsOthersOut) {
  World world;
  LockManager locks = world.manager();
  for (const auto worked : {1s, 25s, 40s}) {
    auto lease = locks.acquire("a", {.min_hold = 30s});
    ASSERT_TRUE(lease);
    world.advance(worked);
    EXPECT_EQ(lease->release(), Released::released);
    if (worked < 30s) {
      world.advance(30s - worked - 1ms);
      EXPECT_EQ(locks.try_acquire("a").error().code, ErrorCode::contended) << worked.count();
      world.advance(1ms);
    }
    EXPECT_TRUE(locks.try_acquire("a")) << worked.count();
  }
}

TEST(TestingManager, ReleaseNowFreesTheLockAtOnce) {
  World world;
  LockManager locks = world.manager();
  auto lease = locks.acquire("a", {.min_hold = 30s});
  ASSERT_TRUE(lease);
  EXPECT_EQ(lease->release_now(), Released::released);
  EXPECT_TRUE(locks.try_acquire("a"));
}

TEST(TestingManager, WaitersAreServedInOrder) {
  World world;
  LockManager locks = world.manager();
  auto lease = locks.acquire("a");
  std::mutex guard;
  std::vector<int> order;
  std::vector<std::thread> threads;
  for (int i = 0; i < 3; ++i) {
    threads.emplace_back([&, i] {
      auto mine = locks.acquire("a");
      EXPECT_TRUE(mine);
      const std::lock_guard lock(guard);
      order.push_back(i);
    });
    ASSERT_TRUE(comes(world, "a", static_cast<std::size_t>(i + 1)));
  }
  EXPECT_EQ(lease->release(), Released::released);
  for (auto& thread : threads) thread.join();
  EXPECT_EQ(order, (std::vector<int>{0, 1, 2}));
}

TEST(TestingManager, AWaitEndsByDeadlineByStopRequestAndWithItsManager) {
  World world;
  LockManager holder = world.manager();
  std::optional<LockManager> locks = world.manager({.max_waiters_per_name = 3});
  auto lease = holder.acquire("a");
  std::stop_source stop;
  std::optional<ErrorCode> by_clock, by_stop, by_end;
  const auto waiter = [&](AcquireOptions options, std::optional<ErrorCode>& into) {
    return std::thread([&locks, options, &into] { into = locks->acquire("a", options).error().code; });
  };
  std::thread one = waiter({.wait = 5s}, by_clock);
  std::thread two = waiter({.stop = stop.get_token()}, by_stop);
  std::thread three = waiter({}, by_end);
  ASSERT_TRUE(comes(world, "a", 3));
  EXPECT_EQ(locks->acquire("a").error().code, ErrorCode::overloaded);
  world.advance(4999ms);
  EXPECT_EQ(world.waiting("a"), 3U);
  world.advance(1ms);
  one.join();
  stop.request_stop();
  two.join();
  {
    LockManager moved = std::move(*locks);  // the waiting calls belong to `moved`, and end with it
  }
  three.join();
  EXPECT_EQ(by_clock, ErrorCode::contended);
  EXPECT_EQ(by_stop, ErrorCode::cancelled);
  EXPECT_EQ(by_end, ErrorCode::closed);
  EXPECT_GT(lease->valid_for(), 0ms);
}

TEST(TestingManager, ReturnsTheErrorsOfTheRealManager) {
  World world;
  LockManager locks = world.manager();
  EXPECT_EQ(locks.acquire("").error().code, ErrorCode::invalid);
  EXPECT_EQ(locks.acquire("a", {.ttl = 31s}).error().code, ErrorCode::invalid);
  EXPECT_EQ(locks.adopt("a", {1, 2}).error().code, ErrorCode::lost);
  world.cut_off(ErrorCode::denied);
  EXPECT_EQ(locks.acquire("a").error().code, ErrorCode::denied);
  EXPECT_EQ(locks.try_acquire("a").error().code, ErrorCode::denied);
  world.restore();
  auto lease = locks.acquire("a", {.watchdog = false});
  std::optional<ErrorCode> inside;
  const std::stop_callback on_lost(lease->lost(), [&] { inside = locks.try_acquire("b").error().code; });
  world.advance(10s);
  EXPECT_EQ(inside, ErrorCode::wrong_thread);
}

TEST(TestingManager, ForgottenKeysAllowASecondHolderUntilTheFirstIsLost) {
  World world;
  LockManager locks = world.manager(), others = world.manager();
  auto first = locks.acquire("a");
  world.forget("a");
  world.advance(4s);
  EXPECT_EQ(world.owner("a"), first->token());  // the first holder's extension set the key again
  world.forget("a");
  auto second = others.try_acquire("a");
  ASSERT_TRUE(second);
  EXPECT_GT(first->valid_for(), 0ms);
  world.advance(4s);
  EXPECT_TRUE(first->lost().stop_requested());
  EXPECT_EQ(world.owner("a"), second->token());
}

TEST(TestingManager, SeveralLocksAreTakenTogetherAndLostTogether) {
  World world;
  LockManager locks = world.manager(), others = world.manager();
  auto b = others.acquire("b");
  EXPECT_EQ(locks.acquire_all({"a", "b"}, {.wait = 0ms}).error().code, ErrorCode::contended);
  EXPECT_EQ(locks.acquire_all({}).error().code, ErrorCode::invalid);
  redlock::MultiLease both;
  std::thread waits([&] { both = *locks.acquire_all({"a", "b"}); });
  while (world.waiting("a") == 0) std::this_thread::yield();
  EXPECT_EQ(world.waiting("b"), 1U);
  EXPECT_FALSE(world.owner("a")) << "it holds nothing while it waits";
  b->release();
  waits.join();
  EXPECT_EQ(world.owner("a"), both.tokens().at(0));
  EXPECT_EQ(world.owner("b"), both.tokens().at(1));
  world.forget("b");
  b = others.try_acquire("b");
  world.advance(4s);
  EXPECT_TRUE(both.lost().stop_requested());
  EXPECT_EQ(both.valid_for(), 0ms);
  EXPECT_EQ(world.owner("a"), both.tokens().at(0)) << "its holder was promised 10 s";
  EXPECT_EQ(both.release(), Released::already_gone);
  EXPECT_FALSE(world.owner("a"));
}

TEST(TestingManager, ReadersHoldALockTogetherAndPermitsAreLimited) {
  World world;
  LockManager locks = world.manager(), others = world.manager();
  auto first = locks.acquire_shared("a"), second = others.acquire_shared("a");
  ASSERT_TRUE(first && second);
  EXPECT_EQ(others.try_acquire("a").error().code, ErrorCode::contended);
  EXPECT_EQ(others.acquire_permit("a", 5, {.wait = 0ms}).error().code, ErrorCode::contended);
  world.advance(60s);
  EXPECT_GT(first->valid_for(), 0ms);
  auto writer = std::async(std::launch::async, [&] { return locks.acquire("a"); });
  while (world.waiting("a") == 0) std::this_thread::yield();
  EXPECT_EQ(others.acquire_shared("a", {.wait = 0ms}).error().code, ErrorCode::contended) << "a writer waits";
  first->release();
  EXPECT_EQ(world.waiting("a"), 1U);
  second->release();
  ASSERT_TRUE(writer.get());

  auto one = locks.acquire_permit("b", 2), two = others.acquire_permit("b", 2);
  ASSERT_TRUE(one && two);
  EXPECT_EQ(locks.acquire_permit("b", 2, {.wait = 0ms}).error().code, ErrorCode::contended);
  one->release();
  EXPECT_TRUE(locks.acquire_permit("b", 2, {.wait = 0ms}));
  EXPECT_EQ(locks.acquire_permit("b", 0).error().code, ErrorCode::invalid);
}

TEST(TestingManager, LeasesAndManagersMayBeDestroyedInAnyOrder) {
  std::optional<World> world(std::in_place);
  std::optional<LockManager> locks = world->manager();
  auto lease = locks->acquire("a");
  world.reset();
  EXPECT_GT(lease->valid_for(), 0ms);
  locks.reset();
  EXPECT_TRUE(lease->lost().stop_requested());
  EXPECT_EQ(lease->release(), Released::already_gone);
}

}  // namespace
