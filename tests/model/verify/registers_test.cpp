// Hand-written writes to data that a lock protects. A write is stale if the holder of a newer lease has
// already read or written the data. The checker must report stale writes, but not others that look similar.
#include "tests/support/verify/registers.h"

#include <gtest/gtest.h>

#include "tests/support/verify/validity.h"

namespace redlock::verify {
namespace {

using namespace std::chrono_literals;

const Writer kFirst{1s, 10};
const Writer kSecond{5s, 11};

TEST(Registers, InOrderIsFine) {
  EXPECT_FALSE(tells_of_a_stale_write({kFirst, true, std::nullopt, false}));
  EXPECT_FALSE(tells_of_a_stale_write({kSecond, true, kFirst, false}));
}

TEST(Registers, CatchesTheOlderLeaseOverTheNewer) {
  EXPECT_TRUE(tells_of_a_stale_write({kFirst, true, kSecond, false}));
  EXPECT_TRUE(tells_of_a_stale_write({kFirst, true, kSecond, true}));
}

TEST(Registers, ARefusedWriteIsNotStale) {
  EXPECT_FALSE(tells_of_a_stale_write({kFirst, false, kSecond, false}));
}

// The older lease wrote after the newer one had read the value, and before the newer one wrote.
TEST(Registers, CatchesAStaleWriteInTheMiddleOfANewerSection) {
  EXPECT_TRUE(tells_of_a_stale_write({kSecond, true, kFirst, true}));
}

TEST(Registers, TheLargerTokenBelongsToTheLaterLease) {
  // A holder was stopped, and learned late that it had the lock. Its smaller fencing token shows that its
  // lease is the older one.
  const Writer told_late{9s, 10};
  EXPECT_TRUE(later(kSecond, told_late));
  EXPECT_TRUE(tells_of_a_stale_write({told_late, true, kSecond, false}));
}

TEST(Registers, WithoutTokensTheTimeOfTheGrantDecides) {
  EXPECT_TRUE(later({5s, 0}, {1s, 0}));
  EXPECT_FALSE(later({1s, 0}, {5s, 0}));
  EXPECT_TRUE(later({5s, 0}, {1s, 12}));  // only one lease has a fencing token, so the times decide
  EXPECT_TRUE(tells_of_a_stale_write({{1s, 0}, true, Writer{5s, 0}, false}));
}

TEST(Registers, ASecondWriteByTheSameLeaseIsNotStale) {
  EXPECT_FALSE(tells_of_a_stale_write({kFirst, true, kFirst, false}));
  EXPECT_FALSE(tells_of_a_stale_write({kFirst, true, kFirst, true}));
}

TEST(Promises, ValidityEndsADriftBeforeTtlDoes) {
  EXPECT_EQ(drift(2s), 22ms);
  EXPECT_FALSE(promises_too_much(10s, 2s, 12s - 22ms));
  EXPECT_TRUE(promises_too_much(10s, 2s, 12s - 22ms + 1us));
}

}  // namespace
}  // namespace redlock::verify
