// The interval that tracks the difference between two clocks (clock_offset.h), and what a client concludes
// from a single node's clock (clock_watch.h). guard_clock_test.cpp has the cases with several nodes.
#include "lock/core/clocks/clock_offset.h"

#include <gtest/gtest.h>

#include "lock/core/clocks/clock_watch.h"
#include "tests/lock/core/shorthand.h"

namespace redlock::core::test {
namespace {

using namespace std::chrono_literals;

TEST(ClockOffset, ReportsTheDirectionOfAJumpAndStartsOver) {
  ClockOffset offset;
  EXPECT_EQ(offset.add({10ms, 12ms}, {}), Skew::none);
  EXPECT_EQ(offset.add({13ms, 15ms}, {}), Skew::ahead);
  EXPECT_EQ(offset.add({13ms, 15ms}, {}), Skew::none);
  EXPECT_EQ(offset.compare({10ms, 12ms}, {-1ms, 1ms}), Skew::none) << "drift explains it";
  EXPECT_EQ(offset.add({10ms, 12ms}, {}), Skew::behind);
}

TEST(ClockOffset, ManySmallStepsAreReported) {
  ClockOffset offset;
  for (const Micros low : {0ms, 8ms, 16ms}) EXPECT_EQ(offset.add({low, low + 20ms}, {}), Skew::none);
  EXPECT_EQ(offset.add({24ms, 44ms}, {}), Skew::ahead);
}

TEST(ClockWatch, HonestClocksRaiseNoDoubts) {
  for (const int ppm : {-9900, -100, 0, 100, 9900}) {
    ClockWatch watch(3, 30s);
    for (int i = 0; i < 6000; ++i) {
      // Round trips of 0.1 to 50 ms. The node may read its clock at any moment in them.
      const Micros sent = i / 3 * 317ms;
      const Micros round_trip{100 + (i * 7919) % 50000};
      const Micros read = sent + round_trip * ((i * 31) % 1001) / 1000;
      const Instant received = kStart + sent + round_trip;
      watch.add(node_at(i % 3), {kStart + sent, received, read + read * ppm / 1000000}, received);
      ASSERT_FALSE(watch.has_doubts()) << ppm << " " << i;
    }
  }
}

TEST(ClockWatch, AStallAfterASampleDoesNotReduceTheAllowedDrift) {  // I2
  ClockWatch watch(2, 30s);
  const Instant later = kStart + 1s;
  for (const int node : {0, 1}) watch.add(node_at(node), {kStart, kStart, 0s}, kStart + 500ms);
  for (const int node : {0, 1}) watch.add(node_at(node), {later, later, 1s + node * 900us}, later);
  EXPECT_FALSE(watch.has_doubts());
}

// Samples a single node twice, a second apart. In between, its clock gains `gain`.
ClockFindings after_gain(Micros gain) {
  ClockWatch watch(1, 30s);
  const Instant later = kStart + 1s;
  watch.add(node_at(0), {kStart, kStart, 0s}, kStart);
  watch.add(node_at(0), {later, later, 1s + gain}, later);
  return watch.investigate(NodeSet::first(1), later);
}

TEST(ClockWatch, AFastNodeThatAnswersFirstDoesNotStopTheClient) {  // I3
  ClockWatch watch(5, 30s);
  const Instant later = kStart + 1s;
  watch.add(node_at(0), {kStart, kStart, 0s}, kStart);
  watch.add(node_at(0), {later, later, 1080ms}, later);
  EXPECT_TRUE(watch.investigate(NodeSet::first(1), later).faulty.empty());
  EXPECT_TRUE(watch.distrusted_until(node_at(0), later));
  EXPECT_FALSE(watch.own_error_at());
}

TEST(ClockWatch, ASingleNodeSettlesOnlyIfItMayHaveDroppedKeys) {
  EXPECT_EQ(after_gain(9ms).own, Skew::none);
  EXPECT_TRUE(after_gain(9ms).faulty.empty());
  EXPECT_EQ(after_gain(-70ms).own, Skew::ahead);
  EXPECT_TRUE(after_gain(-70ms).faulty.empty());
  EXPECT_EQ(after_gain(70ms).own, Skew::behind);
  EXPECT_FALSE(after_gain(70ms).faulty.empty());
}

}  // namespace
}  // namespace redlock::core::test
