// `redlock run`: takes the lock, starts the command, supervises it, and releases the lock. The exit code
// tells whether the lock protected the command from start to end.
#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <cstdlib>
#include <cstring>
#include <thread>

#include "cli/display/holder.h"
#include "cli/display/lock_table.h"
#include "cli/output/commands.h"
#include "cli/run/child.h"
#include "cli/run/command_environment.h"
#include "cli/run/give_back.h"
#include "cli/run/loss.h"
#include "cli/run/metrics_file.h"
#include "cli/run/min_hold.h"
#include "cli/run/not_started.h"
#include "cli/run/run_health.h"
#include "cli/run/supervisor.h"
#include "cli/settings/databases.h"
#include "cli/system/standard_error.h"
#include "cli/system/text.h"
#include "cli/take/outer_locks.h"
#include "cli/take/take_lock.h"
#include "cli/take/waiting.h"
#include "lock/os/thread.h"
#include "redlock/duration.h"
#include "redlock/lock_manager.h"

namespace redlock::cli {

namespace {

using std::chrono::milliseconds;

Failure lost(std::string message) {
  return {number(Exit::lost), std::string(to_string(ErrorCode::lost)), std::move(message), {}};
}

// Call this before the lease is released.
Loss why_lost(const ClientOptions& client, const RunArguments& arguments, const Supervisor::Outcome& outcome,
              MultiLease& lease, milliseconds held) {
  const auto& max_hold = arguments.max_hold;
  // Find out whether the command was ended because of --max-hold. Then it got SIGTERM `term_at()` before that
  // time was over. The times are not exact, so allow for a difference of 5 %.
  if (max_hold && held + arguments.plan.term_at() + *max_hold / 20 >= *max_hold)
    return {fmt::format("the --max-hold limit of {} was reached", format_duration(*max_hold)),
            "increase --max-hold to allow more time"};
  if (outcome.slept.count() > 0)
    return {fmt::format("it expired because this machine was suspended for {}", time_text(outcome.slept)),
            "to keep the machine awake, use: systemd-inhibit redlock run ..."};
  const auto extended = lease.extend();
  return explain_loss(extended ? std::nullopt : std::optional(extended.error()), arguments.lock.names, client,
                      held);
}

Failure lost_while_running(const RunArguments& arguments, const Supervisor::Outcome& outcome,
                           const Loss& loss, milliseconds held) {
  const char* end =
      outcome.survived ? "the command is still running after SIGKILL"
      : outcome.outlasted
          ? "the command could not be terminated, so redlock kept the lock until the command exited"
      : outcome.killed ? "the command was killed"
      : outcome.told   ? "the command was terminated"
                       : "the command did not exit in time";
  return lost(fmt::format("{} '{}' after {}: {}; {}; {}",
                          outcome.outlasted ? "released the lock" : "lost the lock", arguments.lock.title(),
                          time_text(held), loss.reason, end, loss.remedy));
}

Failure gone(const std::string& name) {
  return lost(
      fmt::format("'{}' was missing from the nodes when the command exited, so another client may have held "
                  "the lock at the same time; find out what deleted the lock's keys",
                  name));
}

// For --no-release: leaves the lock on the nodes, where it expires one ttl from now. Returns the exit code.
int leave_locked(const RunArguments& arguments, const Supervisor::Outcome& outcome, MultiLease& lease,
                 Output& output) {
  const auto longer = lease.extend();
  output.leave_stdout();
  if (!longer && longer.error().code == ErrorCode::lost) return output.fail(gone(arguments.lock.title()));
  if (!longer)
    output.note(fmt::format("'{}' may expire in less than {} because it could not be extended: {}",
                            arguments.lock.title(), format_duration(arguments.lock.options.ttl),
                            longer.error().message()));
  if (lease.detach().front().validity == milliseconds{0}) return output.fail(gone(arguments.lock.title()));
  return outcome.change.exit_code;
}

// Keeps the lock until the time of --at-least is over, and returns the exit code. The command has ended, and
// had the lock all the time. So later errors are printed, but do not change the exit code.
int finish_after_stay(const ClientOptions& client, const RunArguments& arguments,
                      const Supervisor::Outcome& outcome, MultiLease& lease, milliseconds held,
                      Signals& signals, Output& output) {
  const std::string name = arguments.lock.title();
  output.leave_stdout();
  const bool ends = outcome.asked_to_end != 0 || outcome.interrupt != 0;
  int signal = 0;
  const MinHold stayed = ends
                             ? MinHold::interrupted
                             : keep_for_min_hold(lease, name, arguments.stay - held, signals, signal, output);
  if (stayed == MinHold::lost)
    output.note(
        fmt::format("'{}' was lost after the command exited, before the --at-least period of {} had elapsed",
                    name, format_duration(arguments.stay)));
  if (stayed != MinHold::interrupted) {
    give_back(client, lease, arguments.lock.options, arguments.stay);
    return outcome.change.exit_code;
  }
  output.note(fmt::format("interrupted: '{}' will expire in {}, before the --at-least period of {} ends",
                          name, format_duration(arguments.lock.options.ttl),
                          format_duration(arguments.stay)));
  const int code = leave_locked(arguments, outcome, lease, output);
  // After ^C, return 128 + the number of the signal. For this code, main.cpp ends the program by the signal
  // itself, so that a loop in the shell ends, too.
  return signal != 0 && signals.typed(signal) ? kSignalBase + signal : code;
}

// Releases the lock and returns the exit code of the program.
int finish(const ClientOptions& client, const RunArguments& arguments, const Supervisor::Outcome& outcome,
           MultiLease& lease, milliseconds held, Output& output) {
  if (!arguments.release && outcome.change.exec_error == 0 && !outcome.lost)
    return leave_locked(arguments, outcome, lease, output);
  const Loss loss = outcome.lost ? why_lost(client, arguments, outcome, lease, held) : Loss{};
  // If the command could not be started, free the lock at once, so that another host can do the work.
  const AcquireOptions& options = arguments.lock.options;
  const Released released =
      outcome.change.exec_error != 0 ? lease.release_now() : give_back(client, lease, options, held);
  if (outcome.change.exec_error != 0)
    return output.fail(not_started(arguments.command.front(), outcome.change.exec_error));
  output.leave_stdout();
  if (outcome.lost) return output.fail(lost_while_running(arguments, outcome, loss, held));
  const std::string name = arguments.lock.title();
  if (released == Released::already_gone) return output.fail(gone(name));
  if (released == Released::unknown)
    output.note(fmt::format("'{}' could not be released on a majority of the nodes; it will expire within {}",
                            name, format_duration(std::max(options.ttl, options.min_hold))));
  return outcome.change.exit_code;
}

// Warns if processes of the command go on without the lock. First gives them 100 ms: some may be about to
// end, for example the last one of a pipeline.
void warn_of_background(const Child& child, const std::string& name, bool lost, const Output& output) {
  constexpr int kLooks = 10;
  for (int look = 0; look < kLooks; ++look) {
    child.reap_orphans();
    if (!child.left_processes()) return;
    std::this_thread::sleep_for(milliseconds(10));
  }
  if (lost)
    return output.note(fmt::format(
        "'{}': some processes left the command's process group and are still running without the lock",
        name));
  output.note(
      fmt::format("'{}': the command left background processes running without the lock; use --background to "
                  "hold the lock until they exit",
                  name));
}

// Returns the names as the metrics show them.
std::string lock_label(const std::vector<LockName>& names) {
  std::string label;
  for (const LockName& name : names) label += (label.empty() ? "" : " ") + visible(name.str());
  return label;
}

// What run() needs to know when the command has ended.
struct Course {
  // If ^C ended the command, this is its signal. This program must then end by the same signal, so that a
  // shell ends its loop, too.
  int interrupt = 0;
  RunRecord record;
};

// Runs the command under the lease.
int run_under(const ClientOptions& client, const RunArguments& arguments, MultiLease lease, Signals& signals,
              RunHealth& health, Course& course, Output& output) {
  const auto start = std::chrono::steady_clock::now();
  const std::string name = arguments.lock.title();
  std::vector<OuterLock> locks;
  for (std::size_t i = 0; i < lease.names().size(); ++i)
    locks.push_back({lease.names()[i], lease.tokens()[i].to_string()});
  const auto environment = command_environment(environ, locks, lease.fencing_token());
  // An outer `redlock run` kills this process when its own lease ends, but cannot reach our command's process group.
  // So if this run is nested, our warden must kill the command at once, without a grace.
  const bool is_nested = std::getenv("REDLOCK_TOKEN") != nullptr;
  const Warden::Setup warden{is_nested ? milliseconds{0} : arguments.plan.grace,
                             has_session_locks(client.nodes), health.descriptor()};
  auto child = Child::prepare(arguments.command, environment, signals, warden);
  if (!child) {
    lease.release_now();
    const char* const why = child.error() == EAGAIN ? os::kThreadLimit : std::strerror(child.error());
    return output.fail(internal(fmt::format("cannot start a process: {}", why)));
  }
  // Check for signals once more. After this point, the program passes signals on to the command.
  const auto signal = end_requested(signals);
  const bool late = arguments.plan.due(lease.valid_for()) != EndPlan::Due::nothing;
  if (signal || late) {
    { const Child called_off = std::move(*child); }
    lease.release_now();
    if (signal) return output.fail(interrupted(*signal, name));
    return output.fail(
        lost(fmt::format("'{}': the lease had almost expired by the time it was granted, so the command was "
                         "not run; increase --ttl",
                         name)));
  }
  Terminal terminal;
  const auto keeps_lock = [&](Supervisor::Obstacle obstacle) {
    output.note(
        obstacle == Supervisor::Obstacle::stuck
            ? fmt::format("'{}': the command is still running after SIGKILL; holding the lock until the "
                          "command exits",
                          name)
            : fmt::format(
                  "'{}': cannot terminate the command because it runs as another user; holding the lock "
                  "until the command exits. To let redlock terminate such commands, use: sudo redlock run "
                  "...",
                  name));
  };
  Supervisor supervisor(
      lease, {arguments.plan, arguments.max_hold, arguments.background, Terminal::wanted_at_once()}, *child,
      signals, terminal, keeps_lock);
  const Supervisor::Outcome outcome = [&] {
    const RunHealth::Leading leading(health, lease);
    return supervisor.run();
  }();
  course.interrupt = outcome.interrupt;
  course.record.end = std::chrono::system_clock::now();
  const auto held = std::chrono::duration_cast<milliseconds>(std::chrono::steady_clock::now() - start);
  if (outcome.change.exec_error == 0) course.record.ran = held;
  const bool stays = arguments.stay > held && !outcome.lost && outcome.change.exec_error == 0;
  const int code = stays ? finish_after_stay(client, arguments, outcome, lease, held, signals, output)
                         : finish(client, arguments, outcome, lease, held, output);
  // The lock also counts as lost if the release found it gone. But the exit code Exit::lost does not prove that if
  // the command itself returned this code.
  course.record.lost = outcome.lost || (code == number(Exit::lost) && code != outcome.change.exit_code);
  if (outcome.survived || outcome.change.exec_error != 0) return code;
  warn_of_background(*child, name, outcome.lost, output);
  if (code == kNotFound)
    if (const auto why = why_not_found(arguments.command.front())) output.note(*why);
  return code;
}

int run_locked(const ClientOptions& client, const RunArguments& arguments, Signals& signals,
               RunHealth& health, Course& course, Output& output) {
  const auto start = std::chrono::steady_clock::now();
  Taken taken = take_lock(client, arguments.lock, signals, output, [&health] { health.on_wait(); });
  course.record.waited = std::chrono::steady_clock::now() - start;
  course.record.locked = taken.lease.has_value();
  if (taken.lease)
    return run_under(client, arguments, std::move(*taken.lease), signals, health, course, output);
  Failure reason = std::move(*taken.failure);
  if (taken.held) reason.exit = arguments.conflict_exit_code;
  if (reason.exit != number(Exit::ok) || output.json) return output.fail(reason);
  if (client.log)
    client.log(LogLevel::info, reason.message);  // shown only with -v: cron would mail any output
  return reason.exit;
}

}  // namespace

int run(const ClientOptions& client, const RunArguments& arguments, Signals& signals, Output& output) {
  const std::string& file = arguments.metrics_file;
  if (!file.empty())
    if (auto fault = metrics_file_fault(file)) return output.fail(usage(std::move(*fault)));
  ClientOptions named = client;
  named.holder = identity_of_command(arguments.command);
  RunHealth health;
  if (arguments.health)
    if (const auto fault = health.serve(*arguments.health, arguments.lock.title(), named, output))
      return output.fail(*fault);
  Course course;
  course.record.start = std::chrono::system_clock::now();
  const int code = run_locked(named, arguments, signals, health, course, output);
  course.record.exit_code = code;
  if (!file.empty()) update_metrics_file(file, lock_label(arguments.lock.names), course.record, output);
  if (course.interrupt != 0) {
    flush_errors();
    signals.end_group(course.interrupt);
  }
  return code;
}

}  // namespace redlock::cli
