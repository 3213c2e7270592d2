// How the guard finds out whose clock jumped (clock_watch.h): that of one node, of several nodes, or the
// client's own. If the client's own clock stood still, the clocks of all nodes seem to jump ahead.
#include "tests/lock/core/guard/guard_driver.h"

namespace redlock::core::test {
namespace {

using GuardClockTest = GuardTest;

TEST_F(GuardClockTest, OneNodesClockSteppedMakesItSettle) {
  for (const Micros step : {Micros{1h}, Micros{-1h}, Micros{1s}}) {
    guard = Guard({true, kSettings, 12s});
    all_ready();
    nodes[2].clock += step;
    EXPECT_EQ(check(2).cause, Cause::settling) << "the vote that it came with does not count";
    obey();
    EXPECT_TRUE(nodes[2].settling) << step.count();
    EXPECT_EQ(stops + found_fast, 0);
    EXPECT_FALSE(guard.ever_doubted_own_clock());
    for (const int other : {0, 1, 3, 4}) EXPECT_EQ(check(other), kCounts) << other;
    nodes[2].settling = false;
    EXPECT_EQ(check(2), kCounts);
  }
}

// A hand-over message contains a check of the node. If the node settles before the message arrives, this
// check is outdated. Then the vote must not count.
TEST_F(GuardClockTest, ACheckFromBeforeTheSettlingDoesNotCount) {
  all_ready();
  nodes[2].clock += 1s;
  check(2);
  const Reading before = reading(2);
  obey();
  ASSERT_TRUE(nodes[2].settling);
  EXPECT_EQ(guard.checked(node_at(2), before, now, commands).verdict.cause, Cause::unverified);
  nodes[2].settling = false;
  EXPECT_EQ(check(2), kCounts);
}

TEST_F(GuardClockTest, OneNodeInStepShowsThatTheOthersJumped) {
  all_ready();
  for (const int i : {0, 1, 2, 3}) nodes[static_cast<std::size_t>(i)].clock += 1h;
  pass(3s);
  EXPECT_EQ(stops, 0);
  for (const int i : {0, 1, 2, 3}) EXPECT_TRUE(nodes[static_cast<std::size_t>(i)].settling) << i;
  EXPECT_FALSE(nodes[4].settling);
  EXPECT_EQ(check(4), kCounts);
}

TEST_F(GuardClockTest, IfOurOwnClockStoodStillOnlyOurLeasesAreLost) {
  all_ready();
  for (auto& node : nodes) node.clock += 40s;
  EXPECT_NE(check(0), kCounts);
  pass(3s);
  EXPECT_EQ(stops, 1);
  for (const auto& node : nodes) EXPECT_FALSE(node.settling);
  const auto verdict = check(0);
  EXPECT_EQ(verdict.cause, Cause::own_clock);
  EXPECT_LE(verdict.time_left, settle_time(kMaxTtl, 0ms));
  EXPECT_GT(verdict.time_left, settle_time(kMaxTtl, 0ms) - 4s);
  pass(settle_time(kMaxTtl, 0ms));
  EXPECT_EQ(check(0), kCounts);
}

TEST_F(GuardClockTest, OurClockIsDistrustedUntilEveryLeaseIsOver) {
  start_over();
  now = now + 1s;
  for (auto& node : nodes) node.clock += 40s;
  verify_all();
  now = now + 1ms;
  verify_all();
  commands.clear();
  EXPECT_EQ(check(0), (NodeVerdict{Cause::own_clock, 10102ms}));
  EXPECT_EQ(take_commands(), "") << "only time helps";
  EXPECT_EQ(guard.own_clock(now + 10102ms - 1us), (NodeVerdict{Cause::own_clock, 1ms}));
  EXPECT_FALSE(guard.own_clock(now + 10102ms));
  EXPECT_TRUE(guard.ever_doubted_own_clock());
}

// The inquiry may clear it within a round trip, so callers must not wait as if it settled.
TEST_F(GuardClockTest, ANodeThatMovesAheadOfAnotherIsUnverified) {
  start_over();
  now = now + 1s;
  nodes[2].clock += 6ms;
  EXPECT_EQ(check(0), kCounts);
  EXPECT_EQ(check(2), kUnverified);
  nodes[2].settling = true;
  EXPECT_EQ(check(2), kMustSettle);
}

TEST_F(GuardClockTest, WhatMastersSaidBeforeOurClockStoodStillCountsNoMore) {
  guard = Guard({.on = true, .settings = kSettings, .named_for = 1h});
  all_ready();
  const auto named_at = [this](Instant asked) {
    Reading found = reading(0);
    found.ownership = Ownership{asked, asked};
    return guard.judge(node_at(0), found, now).cause;
  };
  const Instant before = now - 1s;
  EXPECT_EQ(named_at(before), Cause::none);
  for (auto& node : nodes) node.clock += 40s;
  check(0);
  pass(3s + settle_time(kMaxTtl, 0ms));
  EXPECT_EQ(named_at(before), Cause::no_owner);
  EXPECT_EQ(named_at(now), Cause::none);
}

// The clocks of both connected nodes seem to have jumped. No other node can show whether it was the client's
// own clock. So the client assumes both: its leases may be over, and the nodes must settle.
TEST_F(GuardClockTest, WithTooFewNodesBothClocksMayHaveJumped) {
  all_ready();
  for (const int i : {2, 3, 4}) guard.disconnected(node_at(i), now);
  for (const int i : {0, 1}) nodes[static_cast<std::size_t>(i)].clock += 40s;
  check(0);
  pass(3s);
  EXPECT_EQ(stops, 1);
  EXPECT_TRUE(nodes[0].settling);
  EXPECT_TRUE(nodes[1].settling);
}

TEST_F(GuardClockTest, StepsOfDifferentSizesAreThoseOfTheNodes) {
  all_ready();
  for (std::size_t i = 0; i < 5; ++i) nodes[i].clock += static_cast<int>(i + 1) * 100s;
  pass(3s);
  for (const auto& node : nodes) EXPECT_TRUE(node.settling);
}

// No key expires early when clocks go back, and our own clock may have run ahead instead.
TEST_F(GuardClockTest, IfAllClocksFallBehindAlikeNoNodeSettles) {  // I2
  all_ready();
  for (auto& node : nodes) node.clock -= 1h;
  pass(3s);
  for (const auto& node : nodes) EXPECT_FALSE(node.settling);
  EXPECT_EQ(check(0).cause, Cause::own_clock);
  EXPECT_EQ(stops, 0);
}

TEST(ClockWatch, TwoNodesMayDriftWhileTheClientIsTooBusyToReadAReply) {  // I2
  ClockWatch clocks(2, 10s);
  const Instant resumed = kStart + 300ms;
  clocks.add(node_at(0), {kStart, kStart + 10us, 5s}, kStart + 10us);
  clocks.add(node_at(1), {kStart, resumed, 5s}, resumed);
  const Instant next = kStart + 500ms;
  clocks.add(node_at(0), {next, next + 10us, 5500ms}, next + 10us);
  clocks.add(node_at(1), {next, next + 10us, 5500ms + 450us}, next + 10us);  // 0.09 % faster
  EXPECT_FALSE(clocks.has_doubts());
}

class GuardClockRate : public GuardTest {
 protected:
  void SetUp() override { all_ready(); }
  // Takes a lock every 100 ms for 5 s. In each step, `drift` moves the clocks. Returns the nodes that always
  // voted.
  template <class Drift>
  NodeSet work(Drift&& drift) {
    NodeSet voted = NodeSet::first(5);
    for (int step = 0; step < 50; ++step) {
      now = now + 100ms;
      drift();
      for (int i = 0; i < 5; ++i)
        if (check(i) != kCounts) voted.remove(node_at(i));
      guard.on_wake(now, in_use, commands);
      obey();
    }
    return voted;
  }
  // Our clocks gain this much. The fake nodes derive their time from ours, so they must lose it.
  void gain(Micros boot, Micros raw) {
    now = {now.boot + boot, now.raw + raw};
    for (auto& node : nodes) node.clock -= boot;
  }
  [[nodiscard]] NodeSet settling() const {
    return NodeSet::first(5).where(
        [&](Node node) { return nodes[static_cast<std::size_t>(index(node))].settling; });
  }
};

TEST_F(GuardClockRate, WithinOnePercentNothingHappens) {  // I2
  for (const Micros by : {1000us, -1000us}) EXPECT_EQ(work([&] { gain(by, by); }).count(), 5) << by.count();
}

TEST_F(GuardClockRate, NtpMaySlewOurClockAtAnyRate) {  // I2
  for (const Micros by : {10ms, -10ms}) EXPECT_EQ(work([&] { gain(by, 0us); }).count(), 5) << by.count();
}

TEST_F(GuardClockRate, OurFastClockStopsOnlyUs) {  // I2
  work([&] { gain(7ms, 7ms); });
  EXPECT_EQ(check(0).cause, Cause::own_clock);
  EXPECT_GT(found_fast, 0);
  EXPECT_TRUE(settling().empty());
  pass(kMaxTtl + 2s);
  EXPECT_EQ(check(0), kCounts);
}

TEST_F(GuardClockRate, OurSlowClockEndsOurLeases) {  // I2
  work([&] { gain(-7ms, -7ms); });
  EXPECT_EQ(check(0).cause, Cause::own_clock);
  EXPECT_GT(stops, 0);
  EXPECT_TRUE(settling().empty());
}

TEST_F(GuardClockRate, AFastNodeCostsOneVoteAndFewRequests) {  // I3
  verifications = 0;
  EXPECT_EQ(work([&] { nodes[2].clock += 8ms; }), NodeSet::first(5) - NodeSet::of(node_at(2)));
  EXPECT_EQ(settling(), NodeSet::of(node_at(2)));
  EXPECT_LE(verifications, 5 * 5 * 3);
}

// Each step is smaller than a round trip, and the rate is within the 1 % that we allow against our own clock.
TEST_F(GuardClockRate, ACreepingNodeIsFoundByComparisonWithTheOthers) {  // S7
  work([&] { nodes[2].clock += 300us; });
  EXPECT_EQ(settling(), NodeSet::of(node_at(2)));
}

TEST_F(GuardClockRate, AFastHostWithUsAndANodeDoesNotStopTheOtherNodes) {  // I2
  work([&] {
    gain(7ms, 7ms);
    nodes[2].clock += 7ms;
  });
  EXPECT_EQ(settling(), NodeSet::of(node_at(2)));
}

TEST_F(GuardClockTest, ASecondStepWhileTheNodeSettlesMakesItSettleAgain) {
  all_ready();
  nodes[0].clock += 1h;
  check(0);
  // A node settles until a certain key on it expires. Here the node's clock jumps again while the guard's
  // order to settle is on its way. So this key expires too early, and the guard must order the node to settle
  // again. The loop runs until the guard gives its first order.
  const auto ordered = [&] {
    return std::any_of(commands.begin(), commands.end(),
                       [](const auto& c) { return c.kind == GuardCommand::Kind::order; });
  };
  for (int turns = 0; turns < 10 && !ordered(); ++turns) {
    now = now + 2ms;
    const auto given = std::move(commands);
    commands.clear();
    for (const auto& command : given) verify(index(command.node));
  }
  ASSERT_TRUE(ordered());
  std::erase_if(commands, [](const auto& c) { return c.kind == GuardCommand::Kind::order; });
  nodes[0].clock += 1h;
  check(0);
  now = now + 2ms;
  for (int i = 1; i < 5; ++i) verify(i);
  guard.order_ended(node_at(0), OrderResult::done, now, commands);
  EXPECT_EQ(check(0).cause, Cause::settling) << "nothing settles by its key";
  pass(2s);
  EXPECT_TRUE(nodes[0].settling);
}

// The client reads node 1's clock before the jump, but gets the answer only afterwards. Such an answer does
// not prove that the client's own clock is right.
TEST_F(GuardClockTest, ASampleFromBeforeTheJumpDoesNotClearOurClock) {
  all_ready();
  Reading before = reading(1);
  now = now + 10ms;
  for (auto& node : nodes) node.clock += 40s;
  check(0);
  EXPECT_EQ(guard.checked(node_at(1), before, now, commands).verdict.cause, Cause::unverified);
  pass(3s);
  EXPECT_EQ(stops, 1);
  EXPECT_FALSE(nodes[0].settling);
}

TEST_F(GuardClockTest, TheClientDecidesAfterASecondIfNoNodeAnswers) {
  all_ready();
  for (auto& node : nodes) node.clock += 40s;
  check(0);
  commands.clear();  // no node answers
  now = now + Guard::kVerifyEvery;
  guard.on_wake(now, in_use, commands);
  EXPECT_TRUE(std::any_of(commands.begin(), commands.end(),
                          [](const auto& c) { return c.kind == GuardCommand::Kind::clock_stopped; }));
}

}  // namespace
}  // namespace redlock::core::test
