// The lease that can be copied: the lock ends with its last copy, and never earlier.
#include "redlock/copyable_lease.h"

#include <gtest/gtest.h>

#include <atomic>
#include <functional>
#include <thread>
#include <utility>
#include <vector>

#include "redlock/testing.h"

namespace {

using namespace std::chrono_literals;
using redlock::CopyableLease;
using redlock::Lease;
using redlock::LockManager;
using redlock::Released;
using redlock::testing::World;

class CopyableLeaseTest : public ::testing::Test {
 protected:
  CopyableLease<Lease> acquire(const char* name) {
    return CopyableLease(*locks_.acquire(name, {.wait = 0ms, .fencing = true}));
  }
  bool held(const char* name) { return world_.owner(name).has_value(); }

  World world_;
  LockManager locks_ = world_.manager();
};

TEST_F(CopyableLeaseTest, TheLastCopyReleasesTheLock) {
  auto first = acquire("a");
  {
    // std::function accepts only what can be copied. That is true of a CopyableLease, but not of a Lease.
    std::function<bool()> callback = [lock = first] { return lock.valid_for() > 0ms; };
    first = CopyableLease<Lease>();
    EXPECT_TRUE(callback());
    EXPECT_TRUE(held("a"));
  }
  EXPECT_FALSE(held("a"));
}

TEST_F(CopyableLeaseTest, OnlyTheLastCopyReturnsTheLease) {
  auto first = acquire("a");
  auto second = first;
  EXPECT_FALSE(first.release());
  EXPECT_FALSE(first);
  EXPECT_FALSE(first.release());
  EXPECT_TRUE(held("a"));
  Lease last = second.release();
  EXPECT_TRUE(held("a"));
  EXPECT_EQ(last.release(), Released::released);
  EXPECT_FALSE(held("a"));
}

TEST_F(CopyableLeaseTest, AssigningReleasesOnlyWhatWasReplaced) {
  auto a = acquire("a");
  const auto b = acquire("b");
  const auto& itself = a;
  a = itself;
  EXPECT_TRUE(held("a"));
  a = b;
  EXPECT_FALSE(held("a"));
  EXPECT_EQ(a.name(), "b");
  const auto moved = std::move(a);
  EXPECT_EQ(moved.fencing_token(), b.fencing_token());
  EXPECT_TRUE(held("b"));
}

TEST_F(CopyableLeaseTest, AllCopiesLearnOfALoss) {
  const std::vector copies(2, acquire("a"));
  int losses = 0;
  const std::stop_callback on_lost(copies[1].lost(), [&] { ++losses; });
  world_.cut_off();
  world_.advance(10s);
  EXPECT_EQ(losses, 1);
  for (const auto& copy : copies) {
    EXPECT_TRUE(copy.lost().stop_requested());
    EXPECT_EQ(copy.valid_for(), 0ms);
  }
}

TEST_F(CopyableLeaseTest, AnEmptyOneHoldsNothing) {
  for (const auto& empty : {CopyableLease<Lease>(), CopyableLease(Lease())}) {
    EXPECT_FALSE(empty);
    EXPECT_EQ(empty.name(), "");
    EXPECT_EQ(empty.valid_for(), 0ms);
    EXPECT_FALSE(empty.fencing_token());
    EXPECT_FALSE(empty.lost().stop_possible());
    EXPECT_FALSE(CopyableLease(empty));
  }
}

TEST_F(CopyableLeaseTest, OneOfManyThreadsIsTheLast) {
  for (int round = 0; round < 200; ++round) {
    std::atomic<int> last = 0;
    std::atomic<int> not_held = 0;
    {
      std::vector<std::jthread> threads;
      auto lock = acquire("a");
      for (int i = 0; i < 4; ++i)
        threads.emplace_back([&, mine = lock]() mutable {
          if (mine.valid_for() == 0ms) ++not_held;
          if (mine.release()) ++last;
        });
      if (lock.release()) ++last;
    }
    ASSERT_EQ(last, 1);
    ASSERT_EQ(not_held, 0);
    ASSERT_FALSE(held("a"));
  }
}

}  // namespace
