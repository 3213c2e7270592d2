// A guard whose client is not in use. It reads the nodes' clocks now and then, and verifies no node. The
// client's next votes bring a verification. Tags such as `// S7` name rules of docs/internals/protocol.md.
#include "tests/lock/core/guard/guard_driver.h"

namespace redlock::core::test {
namespace {

class GuardRest : public GuardTest {
 protected:
  void SetUp() override {
    all_ready();
    in_use = false;
    pass(2s);
    verifications = clock_readings = 0;
  }
};

TEST_F(GuardRest, ClocksAreReadOnceAMinute) {
  pass(600s);
  EXPECT_EQ(verifications, 0);
  EXPECT_GE(clock_readings, 5 * 9);
  EXPECT_LE(clock_readings, 5 * 10);
}

TEST_F(GuardRest, ClocksAreReadMoreOftenForShortLeases) {
  EXPECT_EQ(Guard::rest_period(10s), 60s);
  EXPECT_EQ(Guard::rest_period(2s), 20s);
  EXPECT_EQ(Guard::rest_period(10ms), Guard::kVerifyEvery);
}

TEST_F(GuardRest, VotesNeedAVerificationAfterwards) {  // S7
  pass(600s);
  EXPECT_EQ(check(0).cause, Cause::unverified);
  verify(0);
  EXPECT_EQ(check(0), kCounts);
}

TEST_F(GuardRest, ClientThatIsUsedAgainVerifiesEverySecond) {
  pass(600s);
  in_use = true;
  guard.end_rest(now);
  guard.on_wake(now, in_use, commands);
  EXPECT_TRUE(commands.empty()) << "the first votes bring a verification";
  verifications = 0;
  pass(10s);
  EXPECT_GE(verifications, 5 * 9);
}

TEST_F(GuardRest, ShortStepIsSeenAfterHours) {  // S7
  pass(7200s);
  nodes[2].clock += 100ms;
  pass(61s);
  EXPECT_NE(check(2).cause, Cause::none);
  EXPECT_EQ(nodes[2].mark_state, MarkState::present);
  EXPECT_TRUE(nodes[2].settling);
  EXPECT_FALSE(nodes[1].settling);
}

// This client may be the only one that knows of the evicted keys.
TEST_F(GuardRest, NoRestWhileANodeMustSettle) {  // S7
  nodes[2].evicts = true;
  verify(2);
  verifications = 0;
  pass(10s);
  EXPECT_GE(verifications, 5 * 9) << "of all nodes, since a call may come meanwhile";
  nodes[2].evicts = false;
  pass(2s);
  EXPECT_TRUE(nodes[2].settling);
  verifications = 0;
  pass(30s);
  EXPECT_LE(verifications, 5 * 3) << "then it rests again";
}

}  // namespace
}  // namespace redlock::core::test
