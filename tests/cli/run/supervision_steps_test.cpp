// The exact actions and deadlines of `redlock run` after single events. supervision_test.cpp checks what
// holds in every sequence of events.
#include <gtest/gtest.h>

#include "tests/cli/run/supervision_steps.h"

namespace redlock::cli {
namespace {

TEST_F(SupervisionSteps, TheCommandStartsUnlessSigkillIsDue) {
  facts.valid_for = 201ms;
  EXPECT_EQ(text(state.on_start(facts)), "start");
  facts.valid_for = 200ms;
  EXPECT_EQ(text(state.on_start(facts)), "");
}

TEST_F(SupervisionSteps, TheWorkersOfACrashedCommandAreTerminatedWithoutLosingTheLock) {
  exits(SIGHUP);
  EXPECT_EQ(check(16s), reports_and_terminates);
  facts.now += 999ms;
  EXPECT_EQ(check(16s), "");
  facts.now += 1ms;
  EXPECT_EQ(check(16s), kills);
  facts.group = Group::gone;
  check(16s);
  EXPECT_TRUE(state.finished() && !state.outcome().lost);
}

TEST_F(SupervisionSteps, TheCommandStartsWithTheTerminalOnlyIfItWantsItAndRunHasIt) {
  for (const bool wants : {false, true})
    for (const Terminal owner : {Terminal::supervisor, Terminal::other}) {
      limits.wants_terminal = wants;
      restart();
      facts.foreground = owner;
      EXPECT_EQ(text(state.on_start(facts)),
                wants && owner == Terminal::supervisor ? "give_terminal, start" : "start");
    }
}

TEST_F(SupervisionSteps, SigkillFollowsSigtermAfterTheGraceEvenIfTheLeaseIsExtended) {
  EXPECT_EQ(check(1201ms), "");
  EXPECT_EQ(check(1200ms), terminates);
  facts.now += 999ms;
  EXPECT_EQ(check(16s), "");
  EXPECT_EQ(state.next_check(facts), 1ms);
  EXPECT_EQ(warden(), (std::pair<std::optional<Time>, Time>(std::nullopt, 101s)));
  facts.now += 1ms;
  EXPECT_EQ(check(16s), kills);
  EXPECT_EQ(check(0s), "");
  EXPECT_EQ(state.next_check(facts), 5ms);
}

TEST_F(SupervisionSteps, TheEndOfTheLeaseCutsTheGraceShort) {
  EXPECT_EQ(check(500ms), terminates);
  EXPECT_EQ(state.next_check(facts), 300ms);
  EXPECT_EQ(warden().second, 100300ms);
  exits();
  EXPECT_EQ(state.next_check(facts), 5ms) << "no event reports that the rest of the group has exited";
  EXPECT_EQ(check(202ms), "");
  EXPECT_EQ(state.next_check(facts), 2ms);
  EXPECT_EQ(check(200ms), kills);
}

TEST_F(SupervisionSteps, ChecksFollowAfterAnEighthOfTheValidityOrWhenSigtermIsDue) {
  EXPECT_EQ(state.next_check(facts), 2s);
  facts.valid_for = 1210ms;
  EXPECT_EQ(state.next_check(facts), 10ms);
}

TEST_F(SupervisionSteps, TheWardensSigtermIsLateByTheKillMarginOrHalfTheGrace) {
  EXPECT_EQ(warden(), (std::pair<std::optional<Time>, Time>(115s, 115800ms)));
  limits.plan.grace = 100ms;
  limits.max_hold = 5s;
  restart();
  EXPECT_EQ(warden(), (std::pair<std::optional<Time>, Time>(104750ms, 104800ms)));
}

TEST_F(SupervisionSteps, TheWardensSignalsCountAsOurOwn) {
  facts.warden.term = true;
  EXPECT_EQ(check(16s), "");
  facts.now += 500ms;
  EXPECT_EQ(check(16s), "");
  EXPECT_EQ(warden().second, 101s);

  restart();
  exits(SIGKILL);
  facts.group = Group::gone;
  facts.warden.kill = true;
  check(16s);
  EXPECT_TRUE(state.finished() && state.outcome().killed && state.outcome().lost);
}

TEST_F(SupervisionSteps, AProcessThatSurvivesSigkillKeepsTheLockWhileItCanBeExtended) {
  EXPECT_EQ(check(200ms), kills);
  facts.now += 4999ms;
  EXPECT_EQ(check(0s), "");
  EXPECT_FALSE(state.finished());
  facts.now += 1ms;
  EXPECT_EQ(check(1ms), "report_stuck");
  EXPECT_EQ(check(1ms), "");
  EXPECT_EQ(state.next_check(facts), 100ms);
  EXPECT_FALSE(state.finished());
  check(0s);
  EXPECT_TRUE(state.finished() && state.outcome().survived && state.outcome().outlasted);
}

TEST_F(SupervisionSteps, AGroupOfAnotherUserIsReportedWhenASignalFailsToReachIt) {
  facts.group = Group::another_user;
  EXPECT_EQ(check(16s), "");
  facts.valid_for = 1ms;
  EXPECT_EQ(signal(SIGTERM), sends(SIGTERM) + ", report_another_user");
  facts.valid_for = 16s;
  EXPECT_EQ(state.next_check(facts), 100ms);

  restart();
  facts.group = Group::another_user;
  EXPECT_EQ(check(200ms), kills + ", report_another_user");

  restart();
  facts = {.now = 100s, .valid_for = 0s, .group = Group::another_user};
  EXPECT_EQ(signal(SIGTERM), sends(SIGTERM)) << "there is no lock to keep";
}

TEST_F(SupervisionSteps, WhatRemainsOfASignalledGroupIsReportedIfItBelongsToAnotherUser) {
  limits.background = true;
  for (const bool signalled : {false, true}) {
    restart();
    if (signalled) signal(SIGUSR1);
    facts.group = Group::another_user;
    EXPECT_EQ(check(16s), "");
    exits();
    EXPECT_EQ(check(16s), signalled ? "report_another_user" : "");
    EXPECT_FALSE(state.finished());
  }
}

TEST_F(SupervisionSteps, OnlySomeSignalsAskForTermination) {
  for (const int number : {SIGTERM, SIGINT, SIGQUIT, SIGHUP, SIGUSR1, SIGTSTP, SIGWINCH})
    for (const Group group : {Group::alive, Group::gone}) {
      restart();
      facts.group = group;
      EXPECT_EQ(signal(number), sends(number));
      const bool asks = number == SIGTERM || number == SIGINT || number == SIGQUIT ||
                        (number == SIGHUP && group == Group::gone);
      EXPECT_EQ(state.outcome().asked_to_end, asks ? number : 0) << number;
    }
  EXPECT_EQ(signal(SIGCHLD), "");
  facts.group = Group::another_user;
  EXPECT_EQ(signal(SIGWINCH), sends(SIGWINCH));
}

TEST_F(SupervisionSteps, OnlyAKeyOnTheTerminalInterruptsTheCaller) {
  for (const int number : {SIGINT, SIGQUIT, SIGTERM})
    for (const bool typed : {false, true})
      for (const bool forwarded : {false, true}) {
        restart();
        if (forwarded) signal(number, typed);
        facts.foreground = typed != forwarded ? Terminal::command : Terminal::other;
        exits(number);
        EXPECT_EQ(state.outcome().interrupt, typed && number != SIGTERM ? number : 0);
      }
}

TEST_F(SupervisionSteps, RunStopsWithItsCommandAsTheShellExpects) {
  struct Row {
    int signal;
    Terminal owner;
    std::string actions;
  };
  const std::string continues = "give_terminal, " + sends(SIGCONT);
  for (const Row& row :
       {Row{SIGTTIN, Terminal::supervisor, continues}, Row{SIGTTOU, Terminal::supervisor, continues},
        Row{SIGTTIN, Terminal::other, with("suspend_job", SIGTTIN)},
        Row{SIGTSTP, Terminal::supervisor, with("suspend_self", SIGTSTP)},
        Row{SIGTSTP, Terminal::command, "take_terminal, " + with("suspend_job", SIGTSTP)},
        Row{SIGSTOP, Terminal::other, ""}}) {
    restart();
    facts.foreground = row.owner;
    EXPECT_EQ(stops(row.signal), row.actions);
  }
}

TEST_F(SupervisionSteps, AStoppedCommandContinuesOnceAndOnlyWithAHealthyLease) {
  stops(SIGTSTP);
  facts.valid_for = 1200ms;
  EXPECT_EQ(signal(SIGCONT), "");
  facts.valid_for = 1201ms;
  facts.foreground = Terminal::supervisor;
  EXPECT_EQ(signal(SIGCONT), sends(SIGCONT));
  EXPECT_EQ(signal(SIGCONT), "");
  stops(SIGTTIN);
  stops(SIGTSTP);
  EXPECT_EQ(signal(SIGCONT), "give_terminal, " + sends(SIGCONT)) << "it has needed the terminal before";
  exits();
  EXPECT_EQ(signal(SIGCONT), "");
}

TEST_F(SupervisionSteps, RunIsNotSuspendedWhileItTerminatesTheCommand) {
  check(1200ms);
  EXPECT_EQ(stops(SIGTSTP), sends(SIGCONT));
  facts.valid_for = 200ms;
  EXPECT_EQ(stops(SIGTSTP), "");
  check(200ms);
  facts.valid_for = 16s;
  EXPECT_EQ(stops(SIGTSTP), "");
}

TEST_F(SupervisionSteps, AnOrphanedJobThatWaitsForTheTerminalGetsSighupAndThenSigkill) {
  EXPECT_EQ(text(state.on_orphaned(SIGTSTP, facts)), "");
  EXPECT_EQ(text(state.on_orphaned(SIGTTIN, facts)), sends(SIGHUP));
  EXPECT_EQ(text(state.on_orphaned(SIGTTOU, facts)), sends(SIGKILL));
  facts.foreground = Terminal::supervisor;
  EXPECT_EQ(text(state.on_orphaned(SIGTTIN, facts)), "");
}

TEST_F(SupervisionSteps, RunTakesTheTerminalToWaitForBackgroundProcesses) {
  for (const bool background : {false, true})
    for (const int died_of : {0, SIGKILL})
      for (const Terminal owner : {Terminal::command, Terminal::other}) {
        limits.background = background;
        restart();
        facts.foreground = owner;
        const bool waits = background || died_of == 0;
        EXPECT_EQ(exits(died_of), waits && owner == Terminal::command ? "take_terminal" : "");
      }
}

TEST_F(SupervisionSteps, AbandoningBackgroundProcessesGivesTheExitCodeOfTheSignal) {
  const auto exit_code = [&](bool has_descendants, Time valid_for) {
    restart();
    signal(SIGTERM);
    check(valid_for);
    exits();
    facts.group = Group::gone;
    facts.has_descendants = has_descendants;
    check(valid_for);
    EXPECT_TRUE(state.finished());
    return state.outcome().change.exit_code;
  };
  EXPECT_EQ(exit_code(true, 16s), 3);
  limits.background = true;
  EXPECT_EQ(exit_code(true, 16s), 128 + SIGTERM);
  EXPECT_EQ(exit_code(false, 16s), 3);
  EXPECT_EQ(exit_code(true, 1s), 3);
}

TEST_F(SupervisionSteps, TheLockIsKeptForTheRestOfTheGroup) {
  struct Row {
    int forwarded, died_of;
    Group group;
    bool finished;
  };
  for (const Row& row : {Row{0, 0, Group::alive, false}, Row{SIGTERM, 0, Group::alive, false},
                         Row{SIGTERM, 0, Group::gone, true}, Row{0, 0, Group::gone, true},
                         Row{SIGHUP, SIGHUP, Group::alive, false}, Row{SIGUSR1, 0, Group::alive, false},
                         Row{0, SIGHUP, Group::gone, true}, Row{0, 0, Group::another_user, false},
                         Row{SIGUSR1, 0, Group::another_user, false}}) {
    SCOPED_TRACE(testing::Message() << row.forwarded << ' ' << row.died_of << ' ' << int(row.group));
    restart();
    if (row.forwarded != 0) signal(row.forwarded);
    exits(row.died_of);
    facts.group = row.group;
    facts.has_workers = row.group != Group::gone;
    EXPECT_EQ(check(16s),
              row.forwarded != 0 && row.group == Group::another_user ? "report_another_user" : "");
    EXPECT_EQ(state.finished(), row.finished);
    EXPECT_EQ(state.outcome().asked_to_end != 0,
              row.forwarded == SIGTERM || (row.died_of != 0 && row.forwarded != 0));
  }
}

TEST_F(SupervisionSteps, BackgroundProcessesKeepTheLockUntilTheyExitOrRunMustEnd) {
  limits.background = true;
  const auto finishes_after = [&](auto event) {
    restart();
    event();
    exits();
    facts.group = Group::gone;
    check(16s);
    return state.finished();
  };
  EXPECT_FALSE(finishes_after([] {}));
  EXPECT_TRUE(finishes_after([&] { facts.has_descendants = false; }));
  EXPECT_TRUE(finishes_after([&] { signal(SIGINT); }));
  EXPECT_TRUE(finishes_after([&] { check(1s); }));
  EXPECT_TRUE(finishes_after([&] { check(0s); }));
}

TEST_F(SupervisionSteps, ACommandThatHasExitedHasLostItsLockOnlyIfTheLeaseIsOver) {
  for (const Time valid_for : {1ms, 0ms}) {
    restart();
    facts.foreground = Terminal::command;
    exits();
    facts.group = Group::gone;
    facts.has_workers = false;
    EXPECT_EQ(check(valid_for), "take_terminal");
    EXPECT_EQ(state.outcome().lost, valid_for == 0ms);
  }
  limits.max_hold = 5s;
  restart();
  exits();
  facts.group = Group::gone;
  facts.now += 6s;
  check(16s);
  EXPECT_TRUE(state.outcome().lost);
}

TEST_F(SupervisionSteps, TheWorkersOfACrashedCommandEndBeforeTheRelease) {
  exits(SIGKILL);
  EXPECT_EQ(check(16s), reports_and_terminates);
  EXPECT_EQ(state.next_check(facts), 5ms);
  facts.now += 999ms;
  EXPECT_EQ(check(16s), "");
  facts.now += 1ms;
  EXPECT_EQ(check(16s), kills);
  facts.group = Group::gone;
  facts.has_other_groups = true;
  EXPECT_EQ(check(16s), kills);
  EXPECT_FALSE(state.finished());
  facts.has_other_groups = false;
  check(16s);
  EXPECT_TRUE(state.finished());
  EXPECT_FALSE(state.outcome().lost);
}

TEST_F(SupervisionSteps, AServerGetsItsSignalsAloneUntilItExitsOrTheLeaseEnds) {
  limits.signals_command_only = true;
  restart();
  EXPECT_EQ(signal(SIGTSTP), sends(SIGTSTP));
  EXPECT_EQ(signal(SIGTERM), with("signal_command", SIGTERM));
  EXPECT_EQ(exits(), sends(SIGTERM));
  EXPECT_EQ(signal(SIGINT), sends(SIGINT));
  restart();
  EXPECT_EQ(exits(), "");
  restart();
  signal(SIGTERM);
  EXPECT_EQ(check(1s), terminates);
  EXPECT_EQ(exits(), "");
}

TEST_F(SupervisionSteps, OnlyAShellIsBypassedAfterItsTimeoutAndOnlyOnce) {
  limits.signals_command_only = true;
  limits.shell_timeout = 30s;
  for (const bool is_shell : {false, true}) {
    restart();
    facts.is_shell = is_shell;
    signal(SIGHUP);
    facts.now += 1min;
    signal(SIGTERM);
    facts.now += 29999ms;
    signal(SIGTERM);  // does not restart the timeout
    EXPECT_EQ(check(16s), "");
    EXPECT_EQ(state.next_check(facts), 1ms);
    facts.now += 1ms;
    EXPECT_EQ(check(16s), is_shell ? with("signal_all", SIGTERM) + ", report_shell" : "");
    EXPECT_EQ(check(16s), "");
    EXPECT_EQ(state.next_check(facts), 2s);
    EXPECT_EQ(exits(), is_shell ? "" : sends(SIGTERM));
  }
}

}  // namespace
}  // namespace redlock::cli
