// The only node's clock is set back a little (rules S7 and S12). max_ttl is 10 s, so it may lose 166 ms.
#include "tests/lock/core/guard/guard_driver.h"

namespace redlock::core::test {
namespace {

class ClockSetBack : public GuardTest {
 protected:
  void SetUp() override {
    guard = Guard({true, {1, kMaxTtl, Deployment("default")}, 12s});
    connect(0);
    obey();
    nodes[0].settling = false;
    pass(20s);
    ASSERT_EQ(check(0), kCounts);
  }
  // Returns whether the node's votes count afterwards.
  bool step(Micros by) {
    now = now + 1ms;
    nodes[0].clock += by;
    verify(0);
    obey();
    return check(0) == kCounts;
  }
  // Returns whether the client keeps its leases.
  bool reconnect(Micros lead) {
    guard.disconnected(node_at(0), now);
    now = now + 2ms;
    nodes[0].clock += lead;
    connect(0);
    obey();
    return stops == 0;
  }
  bool fail_over(Micros lead) {
    ++nodes[0].run_id.low;
    ++nodes[0].history.low;
    nodes[0].was_replica = true;
    return reconnect(lead);
  }
};

TEST_F(ClockSetBack, ASmallStepCostsNothing) {
  EXPECT_TRUE(step(-160ms));
  EXPECT_EQ(stops + found_fast, 0);
  EXPECT_FALSE(nodes[0].settling);
}

TEST_F(ClockSetBack, ALargerStepStopsTheVotes) {
  EXPECT_FALSE(step(-175ms));
}

TEST_F(ClockSetBack, StepsAddUp) {
  for (int i = 0; i < 8; ++i) EXPECT_TRUE(step(-20ms));
  EXPECT_FALSE(step(-20ms));
}

TEST_F(ClockSetBack, TheSumIsForgottenAfterMaxTtl) {
  for (int i = 0; i < 5; ++i) {
    EXPECT_TRUE(step(-160ms));
    pass(10500ms);
  }
}

TEST_F(ClockSetBack, ASlowReplyDoesNotEnlargeAStep) {
  nodes[0].clock -= 20ms;
  Reading late = reading(0);
  now = late.received = now + 300ms;
  EXPECT_EQ(guard.checked(kA, late, now, commands).verdict, kCounts);
}

TEST_F(ClockSetBack, AClockThatReturnsMayHaveDroppedKeys) {
  EXPECT_TRUE(step(-100ms));
  EXPECT_FALSE(step(100ms));
  EXPECT_TRUE(nodes[0].settling);
}

TEST_F(ClockSetBack, NoGainIsTolerated) {
  EXPECT_FALSE(step(20ms));
  EXPECT_TRUE(nodes[0].settling);
}

TEST_F(ClockSetBack, ASuccessorMayBeTenMillisecondsAhead) {
  EXPECT_TRUE(fail_over(10ms));
  EXPECT_FALSE(fail_over(13ms));
}

TEST_F(ClockSetBack, ANewConnectionToTheSameServerAllowsNoGain) {
  ASSERT_TRUE(fail_over(0ms));
  EXPECT_FALSE(reconnect(5ms));
}

TEST_F(ClockSetBack, TheLossProlongsTheGrace) {
  guard.disconnected(kA, now);
  nodes[0].run_id = nodes[0].history = {9, 9};
  nodes[0].was_replica = true;
  connect(0);
  obey();
  pass(11500ms);
  step(-150ms);
  now = now + 520ms;
  check(0);
  EXPECT_FALSE(guard.renews(kA)) << "our own clock may have gained that much";
  now = now + 150ms;
  check(0);
  EXPECT_TRUE(guard.renews(kA));
}

}  // namespace
}  // namespace redlock::core::test
