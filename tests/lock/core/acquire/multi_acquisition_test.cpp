// One call for the locks of several names (docs/internals/protocol.md, "Several names at once"). The tests
// check when it tries, waits, keeps a lock and gives one up, as in the table in multi_acquisition.h. Tags
// such as `// L6` name rules of docs/internals/protocol.md.
#include "lock/core/acquire/multi_acquisition.h"

#include <gtest/gtest.h>

#include <string>

#include "tests/lock/core/shorthand.h"

namespace redlock::core::test {
namespace {

using namespace std::chrono_literals;

std::string text_of(const MultiAction& action) {
  const std::string name = " " + std::to_string(action.name);
  switch (action.kind) {
    case MultiAction::Kind::attempt:
      return "attempt" + name;
    case MultiAction::Kind::wait:
      return "wait" + name + (action.contended ? " contended" : "");
    case MultiAction::Kind::give_up:
      return "give up" + name;
    case MultiAction::Kind::look:
      return "look";
    case MultiAction::Kind::finish:
      return "finish";
    case MultiAction::Kind::grant:
      return "grant";
    case MultiAction::Kind::fail:
      return "fail " + std::string(to_string(action.error));
  }
  return "?";
}

class MultiAcquisitionTest : public testing::Test {
 protected:
  void begin(MultiAcquisition::Setup setup) {
    call = MultiAcquisition(setup);
    call.begin(at(0ms), actions);
  }
  Lines take() {
    Lines lines;
    for (const MultiAction& action : actions) lines.push_back(text_of(action));
    actions.clear();
    return lines;
  }
  // Gets one lock of three at 0 s, gives it up for an earlier client, and gets another at `then`.
  void collect_at(Micros then, std::uint64_t jitter = 0) {
    begin({.names = 3, .jitter = jitter});
    call.on_refused(2, ErrorCode::contended, at(0ms), actions);
    call.on_granted(2, at(0ms), actions);
    call.on_earlier_waiter(at(0ms), actions);
    call.on_granted(0, at(then), actions);
    actions.clear();
  }
  // Returns how long the call keeps a lock that it got at `then` while others are missing.
  Micros timeout_at(Micros then, std::uint64_t jitter = 0) {
    collect_at(then, jitter);
    Micros now = then;
    while (call.state() == MultiAcquisition::State::collecting) {
      now += 1ms;
      call.on_wake(at(now), actions);
    }
    return now - then;
  }

  MultiAcquisition call;
  MultiActions actions;
};

TEST_F(MultiAcquisitionTest, FreeLocksAreTakenWithOneAttemptEach) {
  begin({.names = 3});
  EXPECT_EQ(take(), (Lines{"attempt 0", "attempt 1", "attempt 2"}));
  EXPECT_EQ(call.state(), MultiAcquisition::State::trying);
  call.on_granted(2, at(1ms), actions);
  call.on_granted(0, at(1ms), actions);
  EXPECT_EQ(take(), Lines{});
  call.on_granted(1, at(1ms), actions);
  EXPECT_EQ(take(), Lines{"finish"});
  call.on_finished(actions);
  EXPECT_EQ(take(), Lines{"grant"});
  EXPECT_FALSE(call.waited());
}

TEST_F(MultiAcquisitionTest, IfOneIsRefusedTheCallHoldsNothingAndWaitsForIt) {
  begin({.names = 3});
  call.on_granted(0, at(1ms), actions);
  actions.clear();
  call.on_refused(1, ErrorCode::contended, at(1ms), actions);
  EXPECT_EQ(take(), (Lines{"give up 0", "give up 2", "wait 1 contended"}));
  EXPECT_TRUE(call.waited());
  EXPECT_EQ(call.deadline(at(1ms)), std::nullopt);
  call.on_granted(1, at(5ms), actions);
  EXPECT_EQ(take(), (Lines{"wait 0", "wait 2"}));
  call.on_granted(0, at(6ms), actions);
  call.on_granted(2, at(6ms), actions);
  EXPECT_EQ(take(), Lines{"finish"});
}

TEST_F(MultiAcquisitionTest, ACallThatDoesNotWaitFailsAtTheFirstRefusal) {
  begin({.names = 2, .mode = CallMode::try_lock});
  actions.clear();
  call.on_refused(1, ErrorCode::contended, at(1ms), actions);
  EXPECT_EQ(take(), Lines{"fail contended"});
}

TEST_F(MultiAcquisitionTest, ItGivesWayToAnEarlierClientOnlyWhileLocksAreMissing) {
  collect_at(10ms);
  call.on_granted(1, at(11ms), actions);
  call.on_earlier_waiter(at(12ms), actions);
  EXPECT_EQ(take(), (Lines{"give up 0", "give up 1"}));  // it still waits for lock 2
  EXPECT_EQ(call.state(), MultiAcquisition::State::waiting);
  call.on_granted(2, at(20ms), actions);
  EXPECT_EQ(take(), (Lines{"wait 0", "wait 1"}));
  call.on_granted(0, at(21ms), actions);
  call.on_granted(1, at(21ms), actions);
  call.on_earlier_waiter(at(21ms), actions);
  EXPECT_EQ(take(), Lines{"finish"});
}

TEST_F(MultiAcquisitionTest, AWaitInTheLocalQueueIsNoRoundTrip) {  // L6
  begin({.names = 2, .round_trip = 0ms});
  call.on_refused(0, ErrorCode::contended, at(0ms), actions);
  call.on_granted(0, at(30ms), actions);
  call.on_wake(at(70ms), actions);
  EXPECT_EQ(call.state(), MultiAcquisition::State::waiting);
}

TEST_F(MultiAcquisitionTest, TheWaitForTheFirstLockEarnsNoIdleTime) {  // L12
  begin({.names = 2});
  call.on_refused(0, ErrorCode::contended, at(1ms), actions);
  call.on_granted(0, at(3s), actions);
  call.on_wake(at(3040ms), actions);
  EXPECT_EQ(call.state(), MultiAcquisition::State::waiting);
}

TEST_F(MultiAcquisitionTest, TheTimeoutGrowsWithTheTimeSinceItsFirstLock) {  // L6
  EXPECT_EQ(timeout_at(3s), 1s);
  EXPECT_EQ(timeout_at(300s), 100s);
  EXPECT_EQ(timeout_at(10ms), 40ms) << "a few round trips at least";
  // Two callers that time out at the same time would only swap their locks. So the timeout has a random
  // part.
  EXPECT_GT(timeout_at(3s, 200'000), 1s);
  EXPECT_LT(timeout_at(3s, ~std::uint64_t{0}), 1251ms);
}

TEST_F(MultiAcquisitionTest, WithoutTheQueueItKeepsIdleLocksForASecondAtMost) {  // L6
  begin({.names = 2, .has_queue = false});
  call.on_refused(0, ErrorCode::contended, at(1ms), actions);
  call.on_granted(0, at(300s), actions);
  call.on_wake(at(301s), actions);
  EXPECT_NE(call.state(), MultiAcquisition::State::collecting);
}

TEST_F(MultiAcquisitionTest, WhileItHoldsIdleLocksItAsksEverLessOftenWhoWaits) {
  collect_at(400s);
  int looks = 0;
  for (Micros now = 400s; now < 410s; now += 1ms) call.on_wake(at(now), actions);
  for (const std::string& line : take()) looks += line == "look" ? 1 : 0;
  EXPECT_EQ(looks, 39);  // one every 250 ms
}

TEST_F(MultiAcquisitionTest, ALostLockIsWaitedForAnew) {
  collect_at(10ms);
  call.on_granted(1, at(11ms), actions);
  call.on_lost(0, at(15ms), actions);
  EXPECT_EQ(take(), (Lines{"give up 1", "give up 2", "wait 0"}));
}

TEST_F(MultiAcquisitionTest, IfTheCommonLeaseCannotBeMadeItPausesAndTriesAgain) {
  begin({.names = 2, .jitter = 3000});
  call.on_granted(0, at(1ms), actions);
  call.on_granted(1, at(1ms), actions);
  actions.clear();
  call.on_unfinished(ErrorCode::too_slow, at(2ms), actions);
  EXPECT_EQ(take(), (Lines{"give up 0", "give up 1"}));
  ASSERT_EQ(call.deadline(at(2ms)), at(5ms));
  call.on_wake(at(4ms), actions);
  EXPECT_EQ(take(), Lines{});
  call.on_wake(at(5ms), actions);
  EXPECT_EQ(take(), Lines{"wait 1"});
}

TEST_F(MultiAcquisitionTest, TheDeadlineEndsEveryState) {  // L2
  begin({.names = 2, .give_up_at = at(10ms)});
  actions.clear();
  call.on_refused(1, ErrorCode::no_quorum, at(10ms), actions);
  EXPECT_EQ(take(), Lines{"fail no_quorum"});

  begin({.names = 2, .give_up_at = at(10ms)});
  call.on_granted(0, at(1ms), actions);
  call.on_granted(1, at(1ms), actions);
  actions.clear();
  ASSERT_EQ(call.deadline(at(1ms)), at(10ms));
  call.on_wake(at(10ms), actions);
  EXPECT_EQ(take(), Lines{"fail too_slow"}) << "no lock was refused";

  begin({.names = 2, .give_up_at = at(10ms), .jitter = 20000});
  call.on_granted(0, at(1ms), actions);
  call.on_granted(1, at(1ms), actions);
  call.on_unfinished(ErrorCode::no_quorum, at(2ms), actions);
  actions.clear();
  ASSERT_EQ(call.deadline(at(2ms)), at(10ms));
  call.on_wake(at(10ms), actions);
  EXPECT_EQ(take(), Lines{"fail no_quorum"});
}

TEST_F(MultiAcquisitionTest, WaitingDoesNotHelpAgainstAWrongPassword) {
  begin({.names = 2});
  actions.clear();
  call.on_refused(0, ErrorCode::denied, at(1ms), actions);
  EXPECT_EQ(take(), Lines{"fail denied"});
}

TEST_F(MultiAcquisitionTest, NodesThatFailAreAwaitedOnce) {
  for (const ErrorCode why : {ErrorCode::no_quorum, ErrorCode::settling}) {
    begin({.names = 2});
    call.on_refused(0, why, at(1ms), actions);
    EXPECT_EQ(take().back(), "wait 0");
    call.on_refused(0, why, at(2ms), actions);
    EXPECT_EQ(call.state(), MultiAcquisition::State::failed);
  }
}

TEST_F(MultiAcquisitionTest, ASetbackEndsACallThatCannotWait) {
  const auto finish = [this](const MultiAcquisition::Setup& setup) {
    begin(setup);
    call.on_granted(0, at(1ms), actions);
    actions.clear();
  };
  for (const bool once : {true, false}) {
    const MultiAcquisition::Setup setup{
        .names = 1, .mode = once ? CallMode::try_lock : CallMode::wait, .give_up_at = at(once ? 9s : 1s)};
    finish(setup);
    call.on_lost(0, at(1s), actions);
    EXPECT_EQ(take(), Lines{"fail contended"});
    finish(setup);
    call.on_unfinished(ErrorCode::no_quorum, at(1s), actions);
    EXPECT_EQ(take(), Lines{"fail no_quorum"});
    finish(setup);
    call.on_wake(at(9s), actions);
    EXPECT_EQ(take(), Lines{"fail too_slow"});
  }
  finish({.names = 1});
  call.on_unfinished(ErrorCode::denied, at(1s), actions);
  EXPECT_EQ(take(), Lines{"fail denied"});
  finish({.names = 1, .give_up_at = at(1s)});
  call.on_finished(actions);
  call.on_wake(at(1s), actions);
  EXPECT_EQ(take(), Lines{"grant"});
}

TEST_F(MultiAcquisitionTest, TheDeadlineReportsTheLatestSetback) {
  for (const bool is_lost : {false, true}) {
    begin({.names = 1, .give_up_at = at(1s)});
    call.on_refused(0, ErrorCode::no_quorum, at(1ms), actions);
    call.on_granted(0, at(2ms), actions);
    if (is_lost) {
      call.on_lost(0, at(3ms), actions);
      call.on_granted(0, at(4ms), actions);
    }
    call.on_wake(at(1s), actions);
    EXPECT_EQ(take().back(), is_lost ? "fail contended" : "fail no_quorum");
  }
}

TEST_F(MultiAcquisitionTest, TheIdleTimeoutAllowsTimeForEachOfManyLocks) {  // L12
  begin({.names = 200});
  call.on_refused(0, ErrorCode::contended, at(0ms), actions);
  call.on_granted(0, at(0ms), actions);
  call.on_wake(at(399ms), actions);
  EXPECT_EQ(call.state(), MultiAcquisition::State::collecting);
  call.on_wake(at(400ms), actions);
  EXPECT_EQ(call.state(), MultiAcquisition::State::waiting);
}

TEST_F(MultiAcquisitionTest, EachIdleTimeoutHasFourRoundTripsAndNewJitter) {
  begin({.names = 3, .jitter = 1024});
  call.on_granted(0, at(10ms), actions);
  call.on_refused(1, ErrorCode::contended, at(20ms), actions);
  const auto deadlines_after_grant = [this](int name, Micros granted) {
    call.on_granted(name, at(granted), actions);
    std::vector<Micros::rep> times;
    while (const auto due = call.deadline(at(granted))) {
      times.push_back(elapsed(at(granted), *due).count());
      call.on_wake(*due, actions);
    }
    return times;
  };
  EXPECT_EQ(deadlines_after_grant(1, 30ms), (std::vector<Micros::rep>{5000, 15'000, 35'000, 41'024}));
  EXPECT_EQ(deadlines_after_grant(2, 80ms).back(), 40'008);
  EXPECT_EQ(take().back(), "give up 2");
  call.on_granted(0, at(130ms), actions);
  EXPECT_EQ(take(), (Lines{"wait 1", "wait 2"})) << "it waits for each lock in turn";
}

}  // namespace
}  // namespace redlock::core::test
