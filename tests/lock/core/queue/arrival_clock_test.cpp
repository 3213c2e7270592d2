// How a client estimates the time from the clocks of a majority of the nodes. It sends this time when it
// enters a wait queue. The nodes order the queue by it.
#include "lock/core/queue/arrival_clock.h"

#include <gtest/gtest.h>

#include "tests/lock/core/shorthand.h"

namespace redlock::core {
namespace {

using namespace std::chrono_literals;
using test::at;

constexpr Micros kNodes{1'700'000'000'000'000};

// The node's clock is `ahead` of the client's. The client asks at `sent`, and the node reads its clock
// half-way between `sent` and `received`.
void ask(ArrivalClock& clock, int node, Micros ahead, Micros sent, Micros received) {
  clock.sample(node_at(node), at(sent), at(received), kNodes + ahead + (sent + received) / 2);
}

TEST(ArrivalClock, KnowsNoTimeBeforeAMajorityHasAnswered) {
  ArrivalClock clock;
  ask(clock, 0, 0s, 0ms, 2ms);
  EXPECT_EQ(clock.now(3, at(5ms)), kNoArrival);
  ask(clock, 2, 0s, 0ms, 2ms);
  EXPECT_EQ(clock.now(3, at(5ms)), (kNodes + 5ms).count());
}

TEST(ArrivalClock, OneWrongClockDoesNotMoveTheTime) {
  for (const Micros off : {-1h, 1h}) {
    ArrivalClock clock;
    ask(clock, 0, 1ms, 0ms, 2ms);
    ask(clock, 1, off, 0ms, 2ms);
    ask(clock, 2, 1ms, 0ms, 2ms);
    EXPECT_EQ(clock.now(3, at(1s)), (kNodes + 1ms + 1s).count());
  }
}

TEST(ArrivalClock, PrefersQuickAnswersUntilTheyAreOld) {
  ArrivalClock clock;
  ask(clock, 0, 0s, 0ms, 2ms);
  ask(clock, 0, 50ms, 100ms, 200ms);
  EXPECT_EQ(clock.now(1, at(1s)), (kNodes + 1s).count());
  ask(clock, 0, 7ms, 11s, 11s + 100ms);
  EXPECT_EQ(clock.now(1, at(12s)), (kNodes + 12s + 7ms).count());
}

TEST(ArrivalClock, ForgetsOldAnswersSinceAClockMayHaveBeenSet) {
  ArrivalClock clock;
  ask(clock, 0, 0s, 0ms, 2ms);
  EXPECT_NE(clock.now(1, at(15s)), kNoArrival);
  EXPECT_EQ(clock.now(1, at(600s)), kNoArrival) << "the node takes its own time then";
}

TEST(ArrivalClock, NeverNamesTheValueThatMeansNone) {
  ArrivalClock clock;
  clock.sample(node_at(0), at(10s), at(10s), 0us);
  EXPECT_GT(clock.now(1, at(0s)), kNoArrival);
}

}  // namespace
}  // namespace redlock::core
