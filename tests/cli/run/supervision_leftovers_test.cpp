// When `redlock run` waits for or terminates the processes that its command has left behind.
#include <gtest/gtest.h>

#include "tests/cli/run/supervision_steps.h"

namespace redlock::cli {
namespace {

TEST_F(SupervisionSteps, WorkersThatOutliveTheCommandKeepTheLockAndAreReportedOnce) {
  for (const bool background : {false, true}) {
    limits.background = background;
    restart();
    exits();
    facts.group = Group::gone;  // as under `timeout`
    facts.has_other_groups = true;
    EXPECT_EQ(check(16s), "");
    EXPECT_EQ(state.next_check(facts), background ? 250ms : 5ms);
    facts.now += 249ms;
    EXPECT_EQ(check(16s), "");
    facts.now += 1ms;
    EXPECT_EQ(check(16s), background ? "" : "report_workers");
    EXPECT_EQ(check(16s), "");
    EXPECT_EQ(state.next_check(facts), 250ms) << "no event reports a new session";
    EXPECT_FALSE(state.finished());
    facts.has_workers = false;
    EXPECT_EQ(check(16s), "");
    EXPECT_EQ(state.finished(), !background);
  }
}

TEST_F(SupervisionSteps, OnlyARunningCommandCanBeSuspended) {
  exits();
  EXPECT_EQ(signal(SIGTSTP), "");
}

TEST_F(SupervisionSteps, AWrapperReportsACrashByItsExitCode) {
  for (const int code : {0, 1, SIGKILL, 128 + SIGKILL, 128 + SIGSEGV, 128 + SIGABRT}) {
    restart();
    exits(0, code);
    EXPECT_EQ(check(16s), code > 128 ? reports_and_terminates : "") << code;
  }
}

TEST_F(SupervisionSteps, NoExitCodeEndsBackgroundJobsThatKeepTheLock) {
  limits.background = true;
  for (const int code : {128 + SIGKILL, 128 + SIGSEGV, 128 + SIGABRT}) {
    restart();
    exits(0, code);
    EXPECT_EQ(check(16s), "") << code;
    EXPECT_FALSE(state.finished()) << code;
  }
}

TEST_F(SupervisionSteps, AFailureAfterSighupLeavesNoWorkers) {
  for (const int code : {0, 1}) {
    restart();
    signal(SIGHUP);
    exits(0, code);
    EXPECT_EQ(check(16s), code == 0 ? "" : reports_and_terminates);
  }
}

TEST_F(SupervisionSteps, ACommandThatHandlesSigintKeepsItsWorkers) {
  signal(SIGINT);
  EXPECT_EQ(check(16s), "");
}

TEST_F(SupervisionSteps, OtherGroupsAreTerminatedOnlyAfterTheOneThatWasAsked) {
  signal(SIGTERM);
  EXPECT_EQ(exits(), "");
  EXPECT_EQ(check(16s), "");
  facts.group = Group::gone;
  facts.has_other_groups = true;
  EXPECT_EQ(check(16s), terminates);
  EXPECT_EQ(check(16s), "");
  facts.now += 1s;
  EXPECT_EQ(check(16s), kills);
}

TEST_F(SupervisionSteps, LeftoversAreKilledOnceAndReportedIfTheyAreStuck) {
  exits(SIGKILL);
  check(16s);
  signal(SIGTERM);  // too late to give them more time
  facts.now += 1s;
  EXPECT_EQ(check(16s), kills);
  facts.now += 5s;
  EXPECT_EQ(check(16s), "report_stuck");
  EXPECT_EQ(state.next_check(facts), 100ms);
}

TEST_F(SupervisionSteps, LeftoversGetNoSecondSigtermWhenTheLeaseEnds) {
  for (const Time later : {999ms, 1000ms}) {
    restart();
    exits(SIGKILL);
    EXPECT_EQ(check(1202ms), reports_and_terminates);
    EXPECT_EQ(state.next_check(facts), 2ms);
    EXPECT_FALSE(warden().first);
    facts.now += later;
    EXPECT_EQ(check(1s), later < 1s ? "" : kills);
  }
}

TEST_F(SupervisionSteps, OnlyARequestToEndReplacesTheExitCodeOfABackgroundJob) {
  limits.background = true;
  for (const bool is_asked : {false, true}) {
    restart();
    if (is_asked) signal(SIGINT);
    exits(SIGKILL, 137);
    check(16s);
    facts.group = Group::gone;
    facts.has_descendants = false;
    check(16s);
    EXPECT_EQ(state.outcome().change.exit_code, is_asked ? 130 : 137);
  }
}

}  // namespace
}  // namespace redlock::cli
