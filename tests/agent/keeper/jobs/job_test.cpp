// Tests how long a job waits for the nodes, when it tries again, and when it gives up.
#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <utility>

#include "tests/agent/keeper/jobs/job_driver.h"

namespace redlock::keeper {
namespace {

class AnyJob : public JobDriver {
 protected:
  // Without node 2, no read of this lock is decided.
  AnyJob() { set_keys("0", kRival, 1h); }

  std::string read() {
    start<ReadJob>();
    return finish();
  }
};

TEST_F(AnyJob, PausesDoubleUpTo50MsUntilASecondIsOver) {
  down("2");
  EXPECT_TRUE(read().ends_with(": NOQUORUM"));
  Pauses doubling{1, 2, 4, 8, 16, 32};
  doubling.resize(25, 50);
  EXPECT_EQ(pauses(), doubling);
}

TEST_F(AnyJob, OnSlowNodesItPausesForUpToEightRoundTripsAndRetriesEightTimes) {
  down("2");
  each_round = [this] { stall(100ms); };
  start<ReadJob>();
  pass(8s);
  rounds();
  EXPECT_EQ(result, "NOQUORUM");
  EXPECT_EQ(asked.size(), 9U);
  asked.resize(5);
  EXPECT_EQ(pauses(), (Pauses{300, 500, 900, 900}));
}

TEST_F(AnyJob, ItStillRetriesAtTheEndOfTheSecond) {
  down("2");
  first.host.jitter = 0;
  const Micros end = now() + 1s;
  before(9, [&] { stall(end - now()); });
  read();
  EXPECT_EQ(asked.size(), 10U);
}

TEST_F(AnyJob, AnUndecidedMajorityWaitsForTheRestAsLongAsItTookAndLongerAfterRetries) {
  first.host.jitter = 0;
  const std::pair<Millis, Pauses> rows[] = {
      {0ms, {2, 2, 4, 4}}, {10ms, {20, 20, 30, 30}}, {80ms, {160, 160, 240, 240}}};
  for (const auto& [delay, expected] : rows) {
    hung = of("2");
    each_round = [this, delay = delay] { stall(delay); };
    before(5, [this] { hung = {}; });
    start<ReadJob>();
    finish();
    asked.resize(5);
    EXPECT_EQ(pauses(), expected);
  }
}

TEST_F(AnyJob, ATimeoutOfTheLastNodeEndsTheWaitForIt) {
  hung = of("2");
  start<ReadJob>();
  time_out(2);
  EXPECT_EQ(rounds_in(1ms), "read ... read");
}

TEST_F(AnyJob, NodesThatHaveTimedOutMayAnswerForASecond) {
  for (const bool answers : {true, false}) {
    wipe("0");
    hung = of("12");
    start<ReadJob>();
    for (const int node : {1, 2}) time_out(node);
    pass(999ms);
    EXPECT_EQ(result, "pending");
    if (answers) hung = {};
    run(first, [] {});
    pass(1ms);
    EXPECT_EQ(result, answers ? "free" : "NOQUORUM");
  }
}

TEST_F(AnyJob, NodesWithLongerTimeoutsAreAwaitedUntilThese) {
  hung = of("012");
  start<ReadJob>();
  time_out(0);
  pass(3s);
  EXPECT_EQ(result, "pending");
  time_out(1);
  EXPECT_EQ(result, "NOQUORUM");
}

TEST_F(AnyJob, UnverifiedNodesAreAskedAgainForHalfASecond) {
  down("012", Cause::unverified);
  before(2, [this] { down(""); });
  EXPECT_EQ(read(), "read ... read: free");
  down("012", Cause::unverified);
  before(1, [this] { stall(499ms); });
  EXPECT_EQ(read(), "read ... read: NOQUORUM");
  before(1, [this] { stall(500ms); });
  EXPECT_EQ(read(), "read: NOQUORUM");
}

TEST_F(AnyJob, ItFailsAtOnceIfAMajorityIsDown) {
  down("01");
  EXPECT_EQ(read(), "read: NOQUORUM");
}

TEST_F(AnyJob, JobsOfOneLockRunOneAfterTheOther) {
  wipe("0");
  hung = of("12");
  start<AcquireJob>(Change{Change::Kind::take, "n", "a", 10s}, Token{});
  start<ReadJob>();
  run(first, [this] { lock->add(std::make_shared<ReadJob>(*lock, nullptr)); });
  EXPECT_EQ(rounds(), "take");
  hung = {};
  EXPECT_EQ(finish(), "read read: held");
  EXPECT_FALSE(lock->is_busy());
}

TEST_F(AnyJob, AnswersThatComeAfterItsLockIsGoneAreIgnored) {
  wipe("0");
  hung = of("2");
  acquire();
  hung = of("12");
  start<ReadJob>();
  EXPECT_TRUE(lock->is_busy());
  reset();
  EXPECT_EQ(result, "pending");
}

using FenceJobTest = JobDriver;

TEST_F(FenceJobTest, ATokenNeedsAMajorityThatHasTheKey) {  // S5
  const std::pair<const char*, const char*> rows[] = {
      {"", "count: fenced"}, {"0", "count: fenced"}, {"02", "count: unfenced"}};
  for (const auto& [keyless, expected] : rows) {
    hold();
    delete_keys(keyless);
    start<FenceJob>(token);
    EXPECT_EQ(finish(), expected) << keyless;
  }
}

TEST_F(FenceJobTest, ATokenIsGivenOnlyOnceAMajorityHasStoredIt) {  // S5
  const struct {
    Micros ahead;  // the counter of node 0; nodes refuse one that is far ahead of their clocks
    const char* keyless;
    const char* expected;
  } rows[] = {{1s, "", "count raise: fenced"},
              {1s, "1", "count raise: fenced"},
              {1s, "12", "count raise: unfenced"},
              {1h, "", "count raise: unfenced"}};
  for (const auto& row : rows) {
    hold();
    const core::Fencing counter = Micros{clock() + row.ahead}.count();
    nodes[0].data.counters[kKey] = {counter, clock() + 1h};
    before(2, [&] { delete_keys(row.keyless); });
    start<FenceJob>(token);
    EXPECT_EQ(finish(), row.expected);
    EXPECT_TRUE(fencing == core::kNoFencing || fencing == counter + 1);
  }
}

TEST_F(FenceJobTest, AHungNodeDelaysOnlyAFailureAndOnlyBriefly) {
  for (const std::size_t round : {1U, 2U, 3U}) {
    hold();
    nodes[0].data.counters[kKey] = {Micros{clock() + 1s}.count(), clock() + 1h};
    hung = of("2");
    before(round, [this] { delete_keys("1"); });
    start<FenceJob>(token);
    EXPECT_EQ(result, round == 3 ? "fenced" : "pending");
    pass(2ms);
    EXPECT_EQ(result, round == 3 ? "fenced" : "unfenced");
  }
}

using CounterJobTest = JobDriver;

TEST_F(CounterJobTest, OnlyAChangeThatShortensMakesItExpireSooner) {
  for (const bool shortens : {false, true}) {
    start<CounterJob>(Millis{5s}, false);
    start<CounterJob>(Millis{1s}, shortens);
    EXPECT_EQ(finish(), "mark mark: made");
    EXPECT_EQ(nodes[0].data.counter_markers.at(kKey), clock() + (shortens ? 1s : 5s));
  }
}

TEST_F(CounterJobTest, SettingItNeedsAMajorityAndRemovingItAlsoWaitsForSlowNodes) {
  hung = of("12");
  start<CounterJob>(Millis{1s}, false);
  EXPECT_EQ(result, "pending");
  hung = of("2");
  run(first, [] {});
  EXPECT_EQ(result, "made");
  start<CounterJob>(0ms, true);
  EXPECT_EQ(result, "pending");
  pass(2ms);
  EXPECT_EQ(result, "made");
}

}  // namespace
}  // namespace redlock::keeper
