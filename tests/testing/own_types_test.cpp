// Tests that were written for the in-memory classes may declare them and overload on them.
#include <gtest/gtest.h>

namespace redlock::testing {
class Lease;
class MultiLease;
}  // namespace redlock::testing

#include "redlock/testing.h"

namespace {

bool is_simulated(const redlock::Lease& /*lease*/) {
  return false;
}
bool is_simulated(const redlock::testing::Lease& /*lease*/) {
  return true;
}

TEST(TestingTypes, TheirManagerReturnsTheirLeases) {
  const redlock::testing::World world;
  redlock::testing::LockManager locks(world);
  redlock::LockManager& ordinary = locks;
  EXPECT_TRUE(is_simulated(locks.acquire("a").value()));
  EXPECT_FALSE(is_simulated(ordinary.acquire("b").value()));
  const redlock::testing::MultiLease both = locks.acquire_all({"c", "d"}).value();
  EXPECT_TRUE(world.owner("d"));
}

}  // namespace
