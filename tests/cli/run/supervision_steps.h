// Feeds single events to a Supervision, and returns its actions as text.
#pragma once

#include <gtest/gtest.h>

#include "cli/run/supervision.h"

namespace redlock::cli {

using namespace std::chrono_literals;

class SupervisionSteps : public testing::Test {
 protected:
  using Group = Supervision::Group;
  using Terminal = Supervision::Foreground;
  using Time = Supervision::Millis;

  static std::string text(const Supervision::Actions& actions) {
    constexpr const char* kNames[] = {
        "start",         "signal_command",      "signal",           "signal_all",
        "give_terminal", "take_terminal",       "suspend_self",     "suspend_job",
        "report_stuck",  "report_another_user", "report_leftovers", "report_shell",
        "report_workers"};
    std::string all;
    for (const auto& [kind, signal] : actions)
      all += (all.empty() ? "" : ", ") + with(kNames[static_cast<int>(kind)], signal);
    return all;
  }
  static std::string with(const std::string& action, int signal) {
    return signal == 0 ? action : action + " " + std::to_string(signal);
  }
  static std::string sends(int signal) { return with("signal", signal); }
  void restart() {
    facts = {.now = 100s, .valid_for = 16s};
    state = Supervision(limits, facts.now);
  }
  void SetUp() override { restart(); }
  std::string check(Time valid_for) {
    facts.valid_for = valid_for;
    return text(state.on_check(facts));
  }
  std::string signal(int number, bool typed = false) { return text(state.on_signal(number, typed, facts)); }
  std::string stops(int number) { return text(state.on_stopped(number, facts)); }
  std::string exits(int number = 0, int code = 3) {
    return text(state.on_exited({.signal = number, .exit_code = code}, facts));
  }
  std::pair<std::optional<Time>, Time> warden() {
    const auto [term, kill] = state.warden_deadlines(facts);
    return {term, kill};
  }

  const std::string terminates = with("signal_all", SIGTERM) + ", " + with("signal_all", SIGCONT);
  const std::string reports_and_terminates = "report_leftovers, " + terminates;
  const std::string kills = with("signal_all", SIGKILL);
  Supervision::Limits limits{{.grace = 1s, .kill_margin = 200ms}};
  Supervision::Facts facts;
  Supervision state{limits, 0s};
};

}  // namespace redlock::cli
