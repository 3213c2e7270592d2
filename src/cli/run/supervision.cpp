#include "cli/run/supervision.h"

#include <algorithm>
#include <utility>

#include "cli/system/exit_code.h"

namespace redlock::cli {

namespace {

// How often to check whether the process group has exited after SIGKILL. No event reports that.
constexpr Supervision::Millis kGroupPoll{5};
// A killed process may be stuck in the kernel. After this time, it counts as impossible to terminate.
constexpr Supervision::Millis kKillTimeout{5000};
// How often to check such a process.
constexpr Supervision::Millis kSurvivorPoll{100};
// For so long, processes may outlive the command without a message: a daemon may be about to start its
// session, or `tee` about to exit.
constexpr Supervision::Millis kSilentWait{250};
// How often to check such processes afterwards. No event reports a new session.
constexpr Supervision::Millis kWorkerPoll{250};

// Commands give the other signals meanings of their own, such as "reload" or "print your progress".
bool requests_termination(int signal) {
  return signal == SIGTERM || signal == SIGINT || signal == SIGQUIT;
}

}  // namespace

bool ends_waiting(int signal) {
  return requests_termination(signal) || signal == SIGHUP;
}

Supervision::Supervision(const Limits& limits, Millis now)
    : limits_(limits), hold_until_(limits.max_hold ? now + *limits.max_hold : Millis::max()) {}

Supervision::Actions Supervision::on_start(const Facts& facts) {
  Actions actions = on_resumed(facts);
  if (limits_.plan.due(left(facts)) != EndPlan::Due::kill) actions.push_back({Action::Kind::start_command});
  return actions;
}

Supervision::Actions Supervision::on_signal(int signal, bool typed, const Facts& facts) {
  if (meaning(signal) == SignalMeaning::child) return {};
  if (meaning(signal) == SignalMeaning::proceed) return on_resumed(facts);
  // Only a stop of the command suspends this process, so no shell would ever continue the others.
  if (meaning(signal) == SignalMeaning::stop && command_ == Command::exited) return {};
  const bool is_for_command =
      limits_.signals_command_only && command_ != Command::exited && meaning(signal) != SignalMeaning::stop;
  Actions actions{{is_for_command ? Action::Kind::signal_command : Action::Kind::signal_group, signal}};
  if (meaning(signal) != SignalMeaning::end) return actions;
  if (is_for_command && signal == SIGTERM && !forwarded_[SIGTERM] && limits_.shell_timeout)
    bypass_shell_at_ = facts.now + *limits_.shell_timeout;
  forwarded_[signal] = true;
  typed_[signal] = typed;
  if (facts.group == Group::gone ? ends_waiting(signal) : requests_termination(signal))
    outcome_.asked_to_end = signal;
  if (facts.group == Group::another_user && facts.valid_for > Millis{0}) keep_lock(facts, actions);
  return actions;
}

Supervision::Actions Supervision::on_stopped(int signal, const Facts& facts) {
  command_ = Command::stopped;
  // Suspending this process now would delay SIGKILL. During the grace period, the command must run in order
  // to exit.
  if (outcome_.killed || limits_.plan.due(left(facts)) == EndPlan::Due::kill) return {};
  if (outcome_.told) return {{Action::Kind::signal_group, SIGCONT}};
  const bool needs_terminal = signal == SIGTTIN || signal == SIGTTOU;
  limits_.wants_terminal = limits_.wants_terminal || needs_terminal;
  if (needs_terminal && facts.foreground == Foreground::supervisor) return on_resumed(facts);
  // A terminal stops whole process groups.
  if (facts.foreground == Foreground::command)
    return {{Action::Kind::take_terminal}, {Action::Kind::suspend_job, signal}};
  // Somebody stopped the command alone. No shell waits for this process to stop, so it keeps extending the
  // lease.
  if (signal == SIGSTOP) return {};
  return {{needs_terminal ? Action::Kind::suspend_job : Action::Kind::suspend_self, signal}};
}

Supervision::Actions Supervision::on_exited(const Child::Change& change, const Facts& facts) {
  command_ = Command::exited;
  outcome_.change = change;
  if (forwarded_[change.signal]) outcome_.asked_to_end = change.signal;
  // After ^C, this process must die of the same signal, so that a shell ends its loop. After kill(), it
  // returns an exit code.
  const bool had_terminal = facts.foreground == Foreground::command;
  const bool typed = forwarded_[change.signal] ? typed_[change.signal] : had_terminal;
  if (typed && (change.signal == SIGINT || change.signal == SIGQUIT)) outcome_.interrupt = change.signal;
  Actions actions;
  if ((limits_.background || !has_ended_abnormally()) && had_terminal)
    actions.push_back({Action::Kind::take_terminal});  // ^C must reach this process
  if (limits_.signals_command_only && has_asked_group() && !terminating())
    actions.push_back({Action::Kind::signal_group, SIGTERM});
  return actions;
}

// Nobody can bring the job to the foreground, so the command would wait for the terminal forever and keep the
// lock. The kernel sends SIGHUP to such jobs too. SIGKILL is for commands that ignore it.
Supervision::Actions Supervision::on_orphaned(int signal, const Facts& facts) {
  if ((signal != SIGTTIN && signal != SIGTTOU) || facts.foreground != Foreground::other) return {};
  if (forwarded_[SIGHUP]) return {{Action::Kind::signal_group, SIGKILL}};
  return on_signal(SIGHUP, false, facts);
}

Supervision::Actions Supervision::on_resumed(const Facts& facts) {
  // The lease may have run out while this process was suspended. on_check() then terminates the command.
  if (command_ == Command::exited || limits_.plan.due(left(facts)) != EndPlan::Due::nothing) return {};
  Actions actions;
  if (limits_.wants_terminal && facts.foreground == Foreground::supervisor)
    actions.push_back({Action::Kind::give_terminal});
  // This runs again when this process reads its own SIGCONT. By then a second ^Z may have stopped the
  // command, and that stop must last. So continue the command only once per stop.
  if (std::exchange(command_, Command::running) == Command::stopped)
    actions.push_back({Action::Kind::signal_group, SIGCONT});
  return actions;
}

Supervision::Actions Supervision::on_check(const Facts& facts) {
  Actions actions;
  if (facts.warden.term && !std::exchange(outcome_.told, true)) kill_at_ = facts.now + limits_.plan.grace;
  if (!outcome_.killed && (facts.warden.kill || !work_is_over(facts))) enforce_lease(facts, actions);
  if (work_is_over(facts)) {
    finish(facts, actions);
    return actions;
  }
  if (facts.now >= bypass_shell_at_) bypass_shell(facts, actions);
  if (command_ == Command::exited && !has_ended_abnormally()) await_workers(facts, actions);
  if (!terminating()) end_leftovers(facts, actions);
  const bool has_killed = outcome_.killed || cleanup_ == Cleanup::killed;
  // A process may have left its group just before the signal.
  if (has_killed && facts.has_other_groups && actions.empty())
    actions.push_back({Action::Kind::signal_all, SIGKILL});

  // A command that cannot be terminated keeps the lock for as long as the lease can be extended.
  const bool unreachable = facts.group == Group::another_user;
  const bool overdue = has_killed ? unreachable || facts.now >= give_up_at_
                                  : unreachable && command_ == Command::exited && forwarded_.any();
  outcome_.survived = overdue && facts.valid_for == Millis{0};
  if (outcome_.survived) {
    finish(facts, actions);
  } else if (overdue) {
    keep_lock(facts, actions);
  }
  return actions;
}

Supervision::Millis Supervision::next_check(const Facts& facts) const {
  if (outcome_.killed) return outcome_.outlasted ? kSurvivorPoll : kGroupPoll;
  if (outcome_.told) {
    const Millis kill_in = std::min(kill_at_ - facts.now, left(facts) - limits_.plan.kill_margin);
    return command_ == Command::exited ? std::min(kill_in, kGroupPoll) : kill_in;
  }
  if (cleanup_ != Cleanup::none && !outcome_.outlasted)
    return std::min(kGroupPoll, left(facts) - limits_.plan.term_at());
  const Millis poll = outcome_.outlasted        ? kSurvivorPoll
                      : wait_ == Wait::silent   ? kGroupPoll
                      : wait_ == Wait::reported ? kWorkerPoll
                                                : Millis::max();
  // No event reports an extension, so wake up often enough to move the warden's deadlines forward.
  return std::min(
      {left(facts) - limits_.plan.term_at(), left(facts) / 8, bypass_shell_at_ - facts.now, poll});
}

// The warden's SIGTERM is due a little later than ours, and is cancelled once we have sent ours. So the
// command gets only one.
Supervision::Deadlines Supervision::warden_deadlines(const Facts& facts) const {
  const EndPlan& plan = limits_.plan;
  const Millis kill_at = facts.now + left(facts) - plan.kill_margin;
  if (outcome_.told) return {std::nullopt, std::min(kill_at, kill_at_)};
  if (cleanup_ != Cleanup::none) return {std::nullopt, kill_at};
  return {kill_at - plan.grace + std::min(plan.kill_margin, plan.grace / 2), kill_at};
}

// Returns the time until the command must have exited.
Supervision::Millis Supervision::left(const Facts& facts) const {
  return std::clamp(hold_until_ - facts.now, Millis{0}, facts.valid_for);
}

bool Supervision::has_ended_abnormally() const {
  // A wrapper script turns the death of its program into an exit code. That is only a guess, so it does not
  // end jobs that the user has asked to wait for.
  const int reported = outcome_.change.exit_code - kSignalBase;
  const bool reports_crash = reported == SIGKILL || reported == SIGSEGV || reported == SIGABRT;
  const bool has_crashed = outcome_.change.signal != 0 || (reports_crash && !limits_.background);
  const bool has_given_up = forwarded_[SIGHUP] && outcome_.change.exit_code != 0;
  return command_ == Command::exited &&
         (has_crashed || has_given_up || outcome_.asked_to_end != 0 || terminating());
}

// After SIGTERM or SIGHUP, a shell exits immediately, while the programs in its group may still be cleaning
// up.
bool Supervision::has_asked_group() const {
  return forwarded_[SIGTERM] || (forwarded_[SIGHUP] && outcome_.change.signal == SIGHUP);
}

bool Supervision::work_is_over(const Facts& facts) const {
  if (command_ != Command::exited) return false;
  if (has_ended_abnormally() || left(facts) == Millis{0})
    return facts.group == Group::gone && !facts.has_other_groups;
  return !(limits_.background ? facts.has_descendants : facts.has_workers);
}

void Supervision::await_workers(const Facts& facts, Actions& actions) {
  if (wait_ == Wait::none) {
    wait_ = limits_.background ? Wait::reported : Wait::silent;  // --background asks for this wait
    report_at_ = facts.now + kSilentWait;
  } else if (wait_ == Wait::silent && facts.now >= report_at_) {
    wait_ = Wait::reported;
    actions.push_back({Action::Kind::report_workers});
  }
}

// A shell with a trap handles a signal only after its foreground program has exited, which a service never
// does.
void Supervision::bypass_shell(const Facts& facts, Actions& actions) {
  bypass_shell_at_ = Millis::max();
  if (command_ == Command::exited || !facts.is_shell || terminating()) return;
  limits_.signals_command_only = false;  // or the group would get a second SIGTERM when the shell exits
  actions.push_back({Action::Kind::signal_all, SIGTERM});  // the shell may be waiting for `timeout`
  actions.push_back({Action::Kind::report_shell});
}

// A group that was asked to terminate takes as long as it needs, and may end the other groups in its own
// order.
void Supervision::end_leftovers(const Facts& facts, Actions& actions) {
  if (!has_ended_abnormally() ||
      (has_asked_group() && facts.group != Group::gone && cleanup_ == Cleanup::none))
    return;
  if (cleanup_ == Cleanup::none) {
    cleanup_ = Cleanup::told;
    kill_at_ = facts.now + limits_.plan.grace;
    const bool was_requested = outcome_.asked_to_end != 0 || outcome_.interrupt != 0;
    if (!was_requested) actions.push_back({Action::Kind::report_leftovers});
    actions.push_back({Action::Kind::signal_all, SIGTERM});
    actions.push_back({Action::Kind::signal_all, SIGCONT});
  } else if (cleanup_ == Cleanup::told && facts.now >= kill_at_) {
    cleanup_ = Cleanup::killed;
    give_up_at_ = facts.now + kKillTimeout;
    actions.push_back({Action::Kind::signal_all, SIGKILL});
  }
}

void Supervision::enforce_lease(const Facts& facts, Actions& actions) {
  const EndPlan::Due due = limits_.plan.due(left(facts));
  // SIGTERM is final: SIGKILL follows even if an extension succeeds in between.
  const bool is_told = outcome_.told || (due == EndPlan::Due::term && cleanup_ != Cleanup::none);
  if (due == EndPlan::Due::kill || facts.warden.kill || (is_told && facts.now >= kill_at_)) {
    outcome_.killed = true;
    give_up_at_ = facts.now + kKillTimeout;
    actions.push_back({Action::Kind::signal_all, SIGKILL});
  } else if (due == EndPlan::Due::term && !outcome_.told) {
    outcome_.told = true;
    if (cleanup_ != Cleanup::none) return;  // a second SIGTERM means "at once" to many programs
    kill_at_ = facts.now + limits_.plan.grace;
    actions.push_back({Action::Kind::signal_all, SIGTERM});
    actions.push_back({Action::Kind::signal_all, SIGCONT});  // a stopped process cannot handle SIGTERM
  }
}

void Supervision::keep_lock(const Facts& facts, Actions& actions) {
  if (std::exchange(outcome_.outlasted, true)) return;
  actions.push_back(
      {facts.group == Group::another_user ? Action::Kind::report_another_user : Action::Kind::report_stuck});
}

void Supervision::finish(const Facts& facts, Actions& actions) {
  finished_ = true;
  outcome_.lost = terminating() || left(facts) == Millis{0};
  const bool interrupts_descendants =
      (wait_ != Wait::none || (limits_.background && (facts.has_descendants || cleanup_ != Cleanup::none))) &&
      !terminating();
  if (interrupts_descendants && outcome_.asked_to_end != 0)
    outcome_.change.exit_code = kSignalBase + outcome_.asked_to_end;
  if (facts.foreground == Foreground::command) actions.push_back({Action::Kind::take_terminal});
}

}  // namespace redlock::cli
