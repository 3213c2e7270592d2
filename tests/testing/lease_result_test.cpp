// The result of an acquisition works like any other expected, except that a temporary cannot be tested.
#include "redlock/lease_result.h"

#include <gtest/gtest.h>

#include <future>
#include <optional>
#include <string>
#include <type_traits>
#include <utility>

#include "redlock/lock_manager.h"
#include "redlock/testing.h"

namespace redlock {
namespace {

using Result = expected<Lease, Error>;

template <class R>
concept IsCondition = requires {
  std::declval<R>() ? 1 : 0;
};
static_assert(IsCondition<Result&> && IsCondition<const Result&> && IsCondition<expected<int, Error>>);
static_assert(!IsCondition<Result> && !IsCondition<const Result> &&
              !IsCondition<expected<MultiLease, Error>>);
static_assert(std::is_nothrow_move_constructible_v<Result> && !std::is_copy_constructible_v<Result>);

class LeaseResult : public ::testing::Test {
 protected:
  testing::World world_;
  LockManager locks_ = world_.manager();
};

TEST_F(LeaseResult, ItOwnsItsLockWhereverItIsMoved) {
  std::future<Result> call = std::async([this] { return locks_.try_acquire("a"); });
  Result result = call.get();
  ASSERT_TRUE(result.has_value());
  Result other = unexpected<Error>(Error{ErrorCode::closed, "", {}, {}});
  swap(result, other);
  EXPECT_EQ(result.error().code, ErrorCode::closed);
  EXPECT_EQ(world_.owner("a"), other->token());
  other = std::move(result);
  EXPECT_FALSE(other);
  EXPECT_FALSE(world_.owner("a"));
}

TEST_F(LeaseResult, ValueUnwrapsTheLeaseOrThrowsTheError) {
  const Lease lease = locks_.try_acquire("a").value();
  EXPECT_EQ(world_.owner("a"), lease.token());
  EXPECT_THROW(locks_.try_acquire("a").value(), tl::bad_expected_access<Error>);
  EXPECT_FALSE(locks_.try_acquire("a").value_or(Lease()));
}

TEST_F(LeaseResult, ItCanBeChainedAndConverted) {
  const Result held = locks_.try_acquire("a");
  const auto name = [](const Lease& lease) { return lease.name(); };
  const auto next = [this](const auto& /*before*/) { return locks_.try_acquire("b"); };
  EXPECT_EQ(held.map(name).value(), "a");
  EXPECT_EQ(held.and_then(next).transform(name).value(), "b");
  EXPECT_EQ(locks_.try_acquire("a").or_else(next).map(name).value(), "b");
  EXPECT_EQ(locks_.try_acquire("a").and_then(next).error().code, ErrorCode::contended);
  EXPECT_EQ(locks_.try_acquire("a").map_error([](const Error& why) { return why.code; }).error(),
            ErrorCode::contended);
  const expected<MultiLease, Error> several(locks_.try_acquire("c"));
  EXPECT_EQ(several->names().at(0), "c");
}

}  // namespace
}  // namespace redlock
