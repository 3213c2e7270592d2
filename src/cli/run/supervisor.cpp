// Supervises the command of `redlock run`. One loop waits for signals, for the loss of the lease and for a
// timer. It always checks the command before the lease, so that a command that ended in time is not reported
// as late.
#include "cli/run/supervisor.h"

#include <poll.h>
#include <sys/eventfd.h>
#include <sys/timerfd.h>

#include <algorithm>
#include <stop_token>
#include <utility>

#include "cli/run/clock.h"

namespace redlock::cli {

namespace {

using std::chrono::milliseconds;

// The time for which the machine was suspended is the difference of two clocks, which are not read at the
// same moment. A difference below this limit means nothing.
constexpr milliseconds kMinSleep{1000};

// Returns how long the machine was suspended since its start. Only CLOCK_BOOTTIME counts that time.
milliseconds slept() {
  return now() - now(CLOCK_MONOTONIC);
}

}  // namespace

Supervisor::Supervisor(const MultiLease& lease, const Supervision::Limits& limits, Child& child,
                       Signals& signals, Terminal& terminal, Notify notify)
    : lease_(lease),
      child_(child),
      signals_(signals),
      terminal_(terminal),
      notify_(std::move(notify)),
      state_(limits, now()),
      timer_(opened(::timerfd_create(CLOCK_BOOTTIME, TFD_CLOEXEC | TFD_NONBLOCK), "timerfd")),
      lost_(opened(::eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK), "eventfd")) {}

Supervisor::Outcome Supervisor::run() {
  const auto announce = [fd = lost_.number()] { ::eventfd_write(fd, 1); };
  const std::stop_callback on_lost(lease_.lost(), announce);
  milliseconds slept_while_valid = slept();
  // This process may be stopped at any moment. From here on, the warden terminates the command in time even
  // then.
  set_warden_deadlines();
  execute(state_.on_start(observe()));
  for (check(); !state_.finished(); check()) {
    if (!state_.outcome().told && !state_.outcome().killed) slept_while_valid = slept();
    wait();
    while (const auto signal = signals_.next())
      execute(state_.on_signal(*signal, signals_.typed(*signal), observe()));
  }
  child_.dismiss_warden();
  Outcome outcome{state_.outcome()};
  if (outcome.change.signal != 0) terminal_.restore_settings();
  if (const milliseconds lately = slept() - slept_while_valid; lately >= kMinSleep) outcome.slept = lately;
  return outcome;
}

Supervision::Facts Supervisor::observe() {
  using Group = Supervision::Group;
  using Foreground = Supervision::Foreground;
  Supervision::Facts facts;
  // Ask the warden first, because has_other_groups() dismisses it.
  if (child_.warden() != nullptr) warden_sent_ = child_.warden()->sent();
  facts.warden = warden_sent_;
  facts.group = child_.ended() && child_.group_gone() ? Group::gone
                : child_.signal(0)                    ? Group::alive
                                                      : Group::another_user;
  facts.has_other_groups = facts.group == Group::gone && child_.has_other_groups();
  facts.has_descendants = facts.group != Group::gone || facts.has_other_groups || child_.left_processes();
  facts.has_workers = facts.has_descendants && (!child_.ended() || child_.left_workers());
  facts.is_shell = !child_.ended() && is_shell(child_.group());
  facts.foreground = terminal_.ours()          ? Foreground::supervisor
                     : terminal_.handed_over() ? Foreground::command
                                               : Foreground::other;
  // Read the clock before the lease. If this process is stopped in between, deadlines are then early, not
  // late.
  facts.now = now();
  facts.valid_for = lease_.lost().stop_requested() ? milliseconds(0) : lease_.valid_for();
  return facts;
}

void Supervisor::execute(const Supervision::Actions& actions) {
  using Kind = Supervision::Action::Kind;
  for (const auto& [kind, signal] : actions) {
    switch (kind) {
      case Kind::start_command:
        child_.start();
        break;
      case Kind::signal_group:
      case Kind::signal_all:
        send({kind, signal});
        break;
      case Kind::signal_command:
        child_.signal_leader(signal);
        break;
      case Kind::give_terminal:
        terminal_.hand_to(child_.group());
        break;
      case Kind::take_terminal:
        terminal_.take_back();
        break;
      case Kind::suspend_self:
      case Kind::suspend_job:
        if (!signals_.stop(signal, kind == Kind::suspend_job)) execute(state_.on_orphaned(signal, observe()));
        execute(state_.on_resumed(observe()));
        break;
      case Kind::report_stuck:
        notify_(Notice::stuck, {});
        break;
      case Kind::report_another_user:
        notify_(Notice::another_user, {});
        break;
      case Kind::report_leftovers:
        has_named_processes_ = true;
        notify_(Notice::leftovers, child_.describe_all());
        break;
      case Kind::report_shell:
        notify_(Notice::shell, {});
        break;
      case Kind::report_workers: {
        std::vector<Descendant> workers = child_.describe_all();
        std::erase_if(workers, [](const Descendant& process) { return process.is_daemon; });
        notify_(Notice::workers, workers);
        break;
      }
    }
  }
}

// A user may expect background processes to outlive the command, so they are named. That happens after the
// signal, which a blocked stderr must not delay.
void Supervisor::send(const Supervision::Action& action) {
  std::vector<Descendant> named;
  if (!has_named_processes_ && (action.signal == SIGTERM || action.signal == SIGKILL))
    named = child_.describe_all();
  std::erase_if(named, [](const Descendant& process) { return !process.is_in_background; });
  if (action.kind == Supervision::Action::Kind::signal_all) {
    child_.signal_all(action.signal);
  } else {
    child_.signal(action.signal);
  }
  if (named.empty()) return;
  has_named_processes_ = true;
  notify_(Notice::background, named);
}

void Supervisor::check() {
  while (const auto change = child_.change())
    execute(change->stopped ? state_.on_stopped(change->signal, observe())
                            : state_.on_exited(*change, observe()));
  child_.reap_orphans();
  execute(state_.on_check(observe()));
  set_warden_deadlines();
}

void Supervisor::set_warden_deadlines() {
  const auto [term, kill] = state_.warden_deadlines(observe());
  if (child_.warden() != nullptr) child_.warden()->set(term, kill);
}

void Supervisor::wait() {
  const milliseconds time = std::max(state_.next_check(observe()), milliseconds(1));
  itimerspec spec{};
  spec.it_value.tv_sec = time.count() / 1000;
  spec.it_value.tv_nsec = time.count() % 1000 * 1000000;
  ::timerfd_settime(timer_.number(), 0, &spec, nullptr);
  pollfd events[] = {
      {signals_.descriptor(), POLLIN, 0}, {lost_.number(), POLLIN, 0}, {timer_.number(), POLLIN, 0}};
  ::poll(events, 3, -1);
  eventfd_t ignored = 0;
  ::eventfd_read(lost_.number(), &ignored);
}

}  // namespace redlock::cli
