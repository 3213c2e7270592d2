// The estimate of the round trip time, and the node timeout that follows from it (docs/internals/protocol.md,
// "Acquire", step 2).
#include "lock/core/vote/rtt.h"

#include <gtest/gtest.h>

namespace redlock::core {
namespace {

using std::chrono::microseconds;
using std::chrono::milliseconds;
using std::chrono::minutes;

constexpr Micros kFloor = milliseconds(50);
constexpr Micros kCap = milliseconds(2500);

TEST(Rtt, BeginsWithTheFirstSample) {
  RttEstimator rtt;
  EXPECT_EQ(rtt.smoothed(), Micros{0});
  EXPECT_EQ(rtt.timeout(kFloor, kCap), kFloor);
  rtt.sample(milliseconds(40));
  EXPECT_EQ(rtt.smoothed(), milliseconds(40));
  EXPECT_EQ(rtt.timeout(kFloor, kCap), milliseconds(160));
}

TEST(Rtt, MovesAnEighthTowardsEachSample) {
  RttEstimator rtt;
  rtt.sample(milliseconds(80));
  rtt.sample(milliseconds(160));
  EXPECT_EQ(rtt.smoothed(), milliseconds(90));
  rtt.sample(milliseconds(10));
  EXPECT_EQ(rtt.smoothed(), milliseconds(80));
}

TEST(Rtt, TheTimeoutIsAtLeastTheFloorAndNeverAboveTheCap) {
  RttEstimator rtt;
  rtt.sample(microseconds(100));
  EXPECT_EQ(rtt.timeout(kFloor, kCap), kFloor);
  EXPECT_EQ(rtt.timeout(kFloor, milliseconds(20)), milliseconds(20));
  rtt.sample(minutes(1));
  for (int i = 0; i < 100; ++i) rtt.sample(minutes(1));
  EXPECT_EQ(rtt.timeout(kFloor, kCap), kCap);
}

TEST(Rtt, OneHangIsForgottenAfterSomeAnswers) {
  RttEstimator rtt;
  rtt.sample(milliseconds(1));
  for (int i = 0; i < 1000; ++i) rtt.sample(minutes(10));
  EXPECT_LE(rtt.smoothed(), RttEstimator::kMaxSample);
  int answers = 0;
  for (; rtt.timeout(kFloor, minutes(1)) > kFloor; ++answers) rtt.sample(milliseconds(1));
  EXPECT_LT(answers, 50);
}

TEST(Rtt, ASampleOfZeroCounts) {
  RttEstimator rtt;
  rtt.sample(Micros{0});
  EXPECT_GT(rtt.smoothed(), Micros{0});
  rtt.sample(Micros{-5});
  EXPECT_GE(rtt.smoothed(), Micros{0});
}

TEST(Rtt, ASampleIsLimitedToBetweenAMicrosecondAndASecond) {
  for (const auto& [sample, counted] : {std::pair(0, 1), {1000001, 1000000}}) {
    RttEstimator rtt;
    rtt.sample(Micros{sample});
    EXPECT_EQ(rtt.smoothed(), Micros{counted});
  }
}

}  // namespace
}  // namespace redlock::core
