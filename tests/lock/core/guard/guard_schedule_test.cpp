// When the guard verifies nodes and reads their clocks, and for how long a verification counts.
#include <functional>

#include "tests/lock/core/guard/guard_driver.h"

namespace redlock::core::test {
namespace {

class GuardSchedule : public GuardTest {
 protected:
  void SetUp() override {
    start_over();
    start = now;
  }
  std::string wake_at(Micros since_start) {
    now = start + since_start;
    guard.on_wake(now, in_use, commands);
    return take_commands();
  }
  void verify_at(Micros since_start, std::initializer_list<int> which) {
    now = start + since_start;
    for (const int node : which) verify(node);
  }
  bool rests() {
    guard.on_wake(now, false, commands);
    return guard.rests();
  }

  Instant start;
};

TEST_F(GuardSchedule, AVerificationCountsForTwoSeconds) {
  now = start + 2s;
  EXPECT_EQ(check(0), kCounts);
  EXPECT_EQ(take_commands(), "");
  now = now + 1us;
  EXPECT_EQ(check(0), kUnverified);
  EXPECT_EQ(take_commands(), "verify 0");
  EXPECT_EQ(Guard::kVerifyAgain, 1500ms) << "leaves a request time to arrive";
}

TEST_F(GuardSchedule, AVerificationAgesDuringASuspend) {
  now.boot += 3s;
  EXPECT_EQ(check(0), kUnverified);
}

TEST_F(GuardSchedule, AForeignMarkIsForgottenWithTheConnection) {
  const Reading ours = reading(0);
  nodes[0].mark.settings.nodes = 3;
  verify(0);
  guard.disconnected(kA, now);
  guard.connected(kA, nodes[0].run_id, now);
  EXPECT_EQ(guard.judge(kA, ours, now), kUnverified);
}

TEST_F(GuardSchedule, AFailedVerificationEndsTheLastOneAndIsRepeatedAfterASecond) {
  now = start + 50ms;
  Verification found;
  found.reading.failed = Cause::permission;
  guard.verified(kA, found, now, commands);
  EXPECT_EQ(guard.judge(kA, reading(0), now), kUnverified);
  verify_at(600ms, {1, 2, 3, 4});
  EXPECT_EQ(guard.deadline(now), start + 1050ms);
}

TEST_F(GuardSchedule, NodesThatAreDueWithinHalfASecondGoWithTheFirst) {
  verify_at(500ms, {1});
  verify_at(500ms + 1us, {2, 3, 4});
  EXPECT_EQ(guard.deadline(now), start + 1s);
  EXPECT_EQ(wake_at(1s - 1us), "");
  EXPECT_EQ(wake_at(1s), "verify 0, verify 1");
}

TEST_F(GuardSchedule, NodesThatAreDisconnectedOrBeingVerifiedAreNeverDue) {
  guard.disconnected(kA, now);
  for (const Node node : {kA, kB}) guard.verify(node, commands);
  EXPECT_EQ(take_commands(), "verify 1");
  verify_at(100ms, {2, 3, 4});
  EXPECT_EQ(guard.deadline(now), start + 1100ms);
  EXPECT_EQ(wake_at(1s), "");
}

TEST_F(GuardSchedule, ANewConnectionInheritsNothingFromTheLastOne) {
  guard.verify(kA, commands);
  guard.connected(kA, nodes[0].run_id, now);
  EXPECT_EQ(check(0), kUnverified);
  EXPECT_EQ(take_commands(), "verify 0, verify 0");
  Verification found;
  found.reading.failed = Cause::unverified;
  found.missing.add(InfoLine::run_id);
  guard.verified(kA, found, now, commands);
  guard.connected(kA, nodes[0].run_id, now);
  EXPECT_TRUE(guard.missing(kA).empty());
}

TEST_F(GuardSchedule, AFailedCheckIsNoClockSample) {
  Reading refused;
  refused.failed = Cause::permission;
  refused.sent = refused.received = now;
  guard.checked(kA, refused, now, commands);
  EXPECT_EQ(take_commands(), "verify 0");
  EXPECT_EQ(check(0), kCounts);
}

TEST_F(GuardSchedule, WithTheGuardOffNothingIsVerifiedOrSampled) {
  guard = Guard({false, kSettings, 0ms});
  guard.connected(kA, nodes[0].run_id, now);
  const Guard before = guard;
  guard.verify(kA, commands);
  read_clock(0);
  EXPECT_EQ(take_commands(), "");
  EXPECT_TRUE(guard == before);
}

TEST_F(GuardSchedule, TheEndOfAnInquiryIsADeadline) {
  now = start + 100ms;
  nodes[0].clock += 1h;
  check(0);
  EXPECT_EQ(take_commands(), "verify 0, verify 1, verify 2, verify 3, verify 4");
  EXPECT_EQ(guard.deadline(now), start + 1100ms);
}

TEST_F(GuardSchedule, AtRestClocksAreReadAfterAMinuteAndAgainIfNoAnswerComes) {
  in_use = false;
  guard.disconnected(node_at(4), now);
  EXPECT_EQ(wake_at(40s), "");
  EXPECT_EQ(guard.deadline(now), start + 60s);
  const std::string all = "read_clock 0, read_clock 1, read_clock 2, read_clock 3";
  EXPECT_EQ(wake_at(60s), all);
  EXPECT_EQ(wake_at(61s - 1us), "");
  EXPECT_EQ(guard.deadline(now), start + 61s);
  EXPECT_EQ(wake_at(61s), all);
}

TEST_F(GuardSchedule, AtRestClocksThatAreHalfDueGoWithTheFirst) {
  in_use = false;
  verify_at(30s, {1});
  verify_at(30s + 1us, {2, 3, 4});
  EXPECT_EQ(wake_at(60s), "read_clock 0, read_clock 1");
}

TEST_F(GuardSchedule, VerificationsResumeASecondAfterTheRest) {
  now = start + 10s;
  EXPECT_TRUE(rests());
  guard.end_rest(now);
  EXPECT_FALSE(guard.rests());
  EXPECT_EQ(guard.deadline(now), start + 11s);
}

TEST_F(GuardSchedule, NoRestWhileAConnectedNodeMayNeedAnOrder) {  // S7
  const std::vector<std::function<void()>> troubles = {
      [this] { guard.connected(kA, nodes[0].run_id, now); },
      [this] {
        nodes[0].clock += 1h;
        check(0);
      },
      [this] {
        nodes[0] = nodes[1];
        connect(0);
      },
      [this] {
        nodes[0].mark_state = MarkState::missing;
        verify(0);
      },
      [this] {
        nodes[0].mark.settings.nodes = 3;
        verify(0);
      },
      [this] {  // it must settle once it is a master again
        nodes[0].master = false;
        nodes[0].history = kHiddenHistory;
        verify(0);
      },
      [this] {  // it has just begun to settle, but may still evict keys
        nodes[0].evicts = true;
        nodes[0].mark_state = MarkState::missing;
        verify(0);
        guard.order_ended(kA, OrderResult::done, now, commands);
      },
  };
  for (const auto& trouble : troubles) {
    start_over();
    trouble();
    EXPECT_FALSE(rests()) << &trouble - troubles.data();
  }
  guard.disconnected(kA, now);
  EXPECT_TRUE(rests());
}

}  // namespace
}  // namespace redlock::core::test
