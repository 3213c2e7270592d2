// A connection counts as dead only if nothing arrives on it while the node answers on another one.
#include "lock/client/links/silence.h"

#include <gtest/gtest.h>

namespace redlock::client {
namespace {

using core::Micros;
using core::Millis;
using Step = Silence::Step;
using namespace std::chrono_literals;

constexpr Micros kTimeout = 50ms;
constexpr Micros kSent = 100s;

class SilenceTest : public testing::Test {
 protected:
  SilenceTest() { silence_.connected(0s); }
  Step at(Micros now) { return silence_.next(now, kSent, kTimeout); }

  Silence silence_;
};

TEST_F(SilenceTest, ProbesAfterSeveralTimeoutsOfSilence) {
  EXPECT_EQ(at(kSent + 199ms), Step::wait);
  EXPECT_EQ(at(kSent + 200ms), Step::ask);
  EXPECT_EQ(at(kSent + 10s), Step::wait) << "one probe at a time";
}

TEST_F(SilenceTest, AnyInputShowsThatTheConnectionLives) {
  silence_.heard(kSent + 150ms);
  EXPECT_EQ(at(kSent + 349ms), Step::wait);
  EXPECT_EQ(at(kSent + 350ms), Step::ask);
}

TEST_F(SilenceTest, ReplacesTheConnectionIfTheNodeAnswersElsewhere) {
  ASSERT_EQ(at(kSent + 200ms), Step::ask);
  silence_.answered(kSent + 201ms);
  EXPECT_EQ(at(kSent + 250ms), Step::wait) << "a busy node may answer the probe first";
  EXPECT_EQ(at(kSent + 251ms), Step::replace);
}

TEST_F(SilenceTest, InputSoonAfterTheProbeKeepsTheConnection) {
  ASSERT_EQ(at(kSent + 200ms), Step::ask);
  silence_.answered(kSent + 201ms);
  silence_.heard(kSent + 202ms);
  EXPECT_EQ(at(kSent + 300ms), Step::wait);
  ASSERT_EQ(at(kSent + 402ms), Step::ask);
  silence_.heard(kSent + 403ms);
  silence_.answered(kSent + 404ms);
  EXPECT_EQ(at(kSent + 500ms), Step::wait);
}

TEST_F(SilenceTest, ANodeThatHangsKeepsItsConnectionAndIsProbedRarely) {
  int asked = 0;
  for (Micros now = kSent; now < kSent + 60s; now += 1ms) {
    const Step step = at(now);
    ASSERT_NE(step, Step::replace);
    if (step != Step::ask) continue;
    ++asked;
    silence_.unanswered(now + 1ms, static_cast<std::uint64_t>(asked) * 7919);
  }
  EXPECT_GE(asked, 55);
  EXPECT_LE(asked, 125);
}

// A device on the way to the node, such as a firewall, drops every connection after a short time. The client
// must wait longer and longer before it replaces the next connection.
TEST_F(SilenceTest, WaitsLongerIfOneConnectionAfterTheOtherFallsSilent) {
  int replaced = 0;
  Micros sent = kSent;
  for (Micros now = kSent; now < kSent + 20s; now += 1ms) {
    const Step step = silence_.next(now, sent, kTimeout);
    if (step == Step::ask) silence_.answered(now);
    if (step != Step::replace) continue;
    ++replaced;
    silence_.connected(now);
    silence_.heard(now);
    sent = now;
  }
  EXPECT_GE(replaced, 6);
  EXPECT_LE(replaced, 12);
  // After a connection that lived long, the first probe comes early again.
  silence_.connected(kSent + 100s);
  EXPECT_EQ(silence_.due(kSent + 100s, kTimeout), kSent + 100s + 200ms);
}

TEST_F(SilenceTest, ASlowProbeGivesTheRepliesMoreTime) {  // L9
  ASSERT_EQ(at(kSent + 200ms), Step::ask);
  silence_.answered(kSent + 1200ms);
  EXPECT_EQ(at(kSent + 1699ms), Step::wait);
  EXPECT_EQ(at(kSent + 1700ms), Step::replace);
}

TEST_F(SilenceTest, AReplacementThatIsSilentFromTheStartIsTakenToBeSlow) {  // L9
  ASSERT_EQ(at(kSent + 200ms), Step::ask);
  silence_.answered(kSent + 200ms);
  ASSERT_EQ(at(kSent + 250ms), Step::replace);
  silence_.connected(kSent + 250ms);
  EXPECT_EQ(silence_.due(kSent, kTimeout), kSent + 10250ms);
  Silence fast = silence_;
  fast.heard(kSent + 499ms);
  EXPECT_EQ(fast.due(kSent, kTimeout), kSent + 699ms);
  silence_.heard(kSent + 500ms);
  EXPECT_EQ(silence_.due(kSent, kTimeout), kSent + 10500ms) << "the first connection was no slower";
  silence_.heard(kSent + 30500ms);
  EXPECT_EQ(silence_.due(kSent, kTimeout), kSent + 30700ms);
}

TEST_F(SilenceTest, AllowsMoreTimeForANodeWithALongerTimeout) {
  constexpr Micros kSlow = 2s;
  EXPECT_EQ(silence_.due(kSent, kSlow), kSent + 8s);
}

}  // namespace
}  // namespace redlock::client
