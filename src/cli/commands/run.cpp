// `redlock run`: acquires the lock, starts the command, supervises it, and releases the lock. The exit code
// tells whether the lock protected the command from start to end.
#include <fcntl.h>
#include <fmt/format.h>
#include <poll.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <optional>
#include <utility>

#include "cli/acquire/acquire_locks.h"
#include "cli/acquire/outer_locks.h"
#include "cli/parse/command.h"
#include "cli/run/child.h"
#include "cli/run/command_environment.h"
#include "cli/run/finish.h"
#include "cli/run/leftovers.h"
#include "cli/run/metrics_file.h"
#include "cli/run/not_started.h"
#include "cli/run/run_health.h"
#include "cli/run/supervisor.h"
#include "cli/settings/databases.h"
#include "cli/settings/settings.h"
#include "cli/system/standard_error.h"
#include "cli/system/text.h"
#include "lock/config/default_ttl.h"
#include "lock/os/thread.h"
#include "redlock/admin.h"
#include "redlock/duration.h"
#include "redlock/token.h"

namespace redlock::cli {

namespace {

using std::chrono::milliseconds;

// Names only the first few processes, since a server may have hundreds of workers.
std::string list_of(const std::vector<Descendant>& processes) {
  constexpr std::size_t kMaxNamed = 5;
  std::string text;
  for (std::size_t i = 0; i < std::min(processes.size(), kMaxNamed); ++i)
    text += (i == 0 ? ": " : ", ") + processes[i].text;
  return processes.size() > kMaxNamed ? fmt::format("{}, and {} more", text, processes.size() - kMaxNamed)
                                      : text;
}

// A command that has failed may have left a step that it meant to wait for.
void warn_of_daemons(const Child& child, const std::string& name, const Output& output) {
  child.reap_orphans();
  if (!child.left_processes()) return;
  output.note(
      fmt::format("'{}': processes in a new session are still running without the lock{}; --background waits "
                  "for them too",
                  name, list_of(child.describe_all())));
}

std::string notice_text(Supervisor::Notice notice, const std::vector<Descendant>& processes) {
  switch (notice) {
    case Supervisor::Notice::leftovers:
      return "the command ended abnormally; terminating its remaining processes before releasing the lock" +
             list_of(processes);
    case Supervisor::Notice::background:
      return "terminating the command's background processes too, so that none outlives the lock" +
             list_of(processes);
    case Supervisor::Notice::workers:
      return "the command has exited; holding the lock until its remaining processes exit" +
             list_of(processes) + ". To let a process outlive the lock, start it with setsid";
    case Supervisor::Notice::shell:
      return "the command is a shell that has not exited within --shell-timeout, so its descendants now get "
             "SIGTERM too; to stop without this delay, start the service with exec";
    case Supervisor::Notice::stuck:
      return "the command is still running after SIGKILL; holding the lock until the command exits";
    case Supervisor::Notice::another_user:
      break;
  }
  return "cannot terminate the command because it runs as another user; holding the lock until the "
         "command exits. To let redlock terminate such commands, use: sudo redlock run ...";
}

// Returns the names as the metrics show them.
std::string lock_label(const std::vector<LockName>& names) {
  std::string label;
  for (const LockName& name : names) label += (label.empty() ? "" : " ") + visible(name.str());
  return label;
}

// What run_command() needs to know when the command has ended.
struct Course {
  // If ^C ended the command, this is its signal. This process must then end by the same signal, so that a
  // shell ends its loop, too.
  int interrupt = 0;
  bool campaigns_again = false;  // set only once no process of the command is left
  RunRecord record;
};

// Only a restart gets a new password from a variable, or from a URL, which overrides a file or a command.
bool rereads_credentials(const ClientOptions& client) {
  return (client.password_file || client.credentials) && std::ranges::none_of(client.nodes, has_password);
}

// After `init --reconfigure`, only a restart gets the new settings. A failed attempt cannot show this, since
// it ends at the first node that differs.
bool has_outdated_settings(ClientOptions client) {
  client.log = nullptr;
  client.observer = nullptr;
  const auto status = admin::status(client, {.count_locks = false});
  const auto differs = [](admin::GuardState state) {
    return state == admin::GuardState::mismatched || state == admin::GuardState::not_listed;
  };
  return status && std::ranges::count_if(status->nodes, differs, &admin::NodeStatus::state) >= status->quorum;
}

// Acquires the locks. Once a campaign has stood by or led, an error such as a node with different settings
// must not end it on all hosts at once.
Acquired acquire_or_stand_by(const ClientOptions& client, const RunArguments& arguments, bool has_started,
                             Signals& signals, RunHealth& health, Output& output) {
  constexpr int kRetryIntervalMs = 2000;
  const auto on_wait = [&] {
    has_started = true;
    health.on_wait();
  };
  for (int reported = 0;;) {
    Acquired acquired = acquire_locks(client, arguments.lock, signals, output, on_wait);
    const bool persists = arguments.campaign && has_started && !arguments.lock.options.wait;
    if (acquired.lease || !persists || acquired.failure->exit > kSignalBase) return acquired;
    if (acquired.failure->exit == number(Exit::denied) && !rereads_credentials(client)) return acquired;
    if (acquired.failure->exit == number(Exit::usage) && has_outdated_settings(client)) return acquired;
    if (std::exchange(reported, acquired.failure->exit) != acquired.failure->exit)
      output.note(acquired.failure->message + "; still standing by");
    health.on_error();
    pollfd pending{signals.descriptor(), POLLIN, 0};
    ::poll(&pending, 1, kRetryIntervalMs);
    if (const auto signal = end_requested(signals)) {
      acquired.failure = interrupted(*signal, arguments.lock.title());
      return acquired;
    }
  }
}

// Runs the command under the lease.
int run_under(const ClientOptions& client, const RunArguments& arguments, MultiLease lease, Signals& signals,
              RunHealth& health, Course& course, Output& output) {
  const auto start = std::chrono::steady_clock::now();
  const std::string name = arguments.lock.title();
  std::vector<OuterLock> locks;
  for (std::size_t i = 0; i < lease.names().size(); ++i)
    locks.push_back({lease.names()[i], lease.tokens()[i].to_string()});
  const auto environment = command_environment(environ, locks, lease.fencing_token());
  // An outer `redlock run` kills this process when its own lease ends. If it misses our command's process
  // group, a grace would let the command outlive that lease. So a nested run's warden kills at once.
  const bool is_nested = std::getenv("REDLOCK_TOKEN") != nullptr;
  const Warden::Setup warden{is_nested ? milliseconds{0} : arguments.plan.grace,
                             has_session_locks(client.nodes), health.descriptor()};
  const Leftovers leftovers;
  auto child = Child::prepare(arguments.command, environment, signals, warden);
  if (!child) {
    lease.release_now();
    const char* const why = child.error() == EAGAIN ? os::kThreadLimit : std::strerror(child.error());
    return output.fail(internal(fmt::format("cannot start a process: {}", why)));
  }
  // On slow nodes, the first extension of a short grant would come after the command has been terminated.
  if (lease.valid_for() < arguments.lock.options.ttl.value() / 2) static_cast<void>(lease.extend());
  // Check for signals once more. After this point, the CLI passes signals on to the command.
  const auto signal = end_requested(signals);
  const bool late = arguments.plan.due(lease.valid_for()) != EndPlan::Due::nothing;
  if (signal || late) {
    { const Child called_off = std::move(*child); }
    lease.release_now();
    if (signal) return output.fail(interrupted(*signal, name));
    course.campaigns_again = arguments.campaign;
    return output.fail(failure(
        ErrorCode::lost,
        fmt::format("'{}': the lease had almost expired by the time it was granted, so the command was "
                    "not run; increase --ttl",
                    name)));
  }
  Terminal terminal;
  const auto notify = [&](Supervisor::Notice notice, const std::vector<Descendant>& processes) {
    output.note(fmt::format("'{}': {}", name, notice_text(notice, processes)));
  };
  Supervisor supervisor(lease,
                        {arguments.plan, arguments.max_hold, arguments.background, Terminal::wanted_at_once(),
                         arguments.signals_command_only, arguments.shell_timeout},
                        *child, signals, terminal, notify);
  const Supervisor::Outcome outcome = [&] {
    const RunHealth::Leading leading(health, lease);
    return supervisor.run();
  }();
  course.interrupt = outcome.interrupt;
  course.record.end = std::chrono::system_clock::now();
  const auto held = std::chrono::duration_cast<milliseconds>(std::chrono::steady_clock::now() - start);
  if (outcome.change.exec_error == 0) course.record.ran = held;
  const int code = finish_run(client, arguments, outcome, lease, held, signals, output);
  // The lock also counts as lost if the release found it gone. But the exit code Exit::lost does not prove
  // that if the command itself returned this code.
  course.record.lost = outcome.lost || (code == number(Exit::lost) && code != outcome.change.exit_code);
  if (outcome.change.exec_error != 0) return code;
  if (arguments.campaign && outcome.lost && outcome.asked_to_end == 0 && outcome.interrupt == 0) {
    if (const auto end = leftovers.wait(*child, name, signals, output))
      return output.fail(interrupted(*end, name));
    course.campaigns_again = true;
    return code;
  }
  if (outcome.survived) return code;
  if (code != 0) warn_of_daemons(*child, name, output);
  if (code == kNotFound)
    if (const auto why = why_not_found(arguments.command.front())) output.note(*why);
  return code;
}

int run_locked(const ClientOptions& client, const RunArguments& arguments, bool has_led, Signals& signals,
               RunHealth& health, Course& course, Output& output) {
  const auto start = std::chrono::steady_clock::now();
  Acquired acquired = acquire_or_stand_by(client, arguments, has_led, signals, health, output);
  course.record.waited = std::chrono::steady_clock::now() - start;
  course.record.locked = acquired.lease.has_value();
  if (acquired.lease)
    return run_under(client, arguments, std::move(*acquired.lease), signals, health, course, output);
  Failure reason = std::move(*acquired.failure);
  if (acquired.held) reason.exit = arguments.conflict_exit_code;
  if (reason.exit != number(Exit::ok) || output.json) return output.fail(reason);
  if (client.log)
    client.log(LogLevel::info, reason.message);  // shown only with -v: cron would mail any output
  return reason.exit;
}

// Linux limits each environment variable to 32 pages; see execve(2). Checking that first saves waiting for
// locks whose command can never start.
std::optional<Failure> check_size_of_names(const std::vector<LockName>& names) {
  std::vector<OuterLock> locks;
  for (const LockName& name : names) locks.push_back({name.str(), Token{}.to_string()});
  const auto limit = 32 * static_cast<std::size_t>(::sysconf(_SC_PAGESIZE));
  const char* const none = nullptr;
  for (const std::string& variable : command_environment(&none, locks, std::nullopt))
    if (variable.size() >= limit)
      return Failure{
          number(Exit::not_executable),
          "not_executable",
          fmt::format("cannot start the command: the {} lock names need {} bytes in REDLOCK_OUTER, but the "
                      "system allows only {}; use fewer or shorter names",
                      names.size(), variable.size() + 1, limit),
          {}};
  return std::nullopt;
}

int run_command(const ClientOptions& client, const RunArguments& arguments, Signals& signals,
                Output& output) {
  const std::string& file = arguments.metrics_file;
  if (!file.empty())
    if (auto error = metrics_file_error(file)) return output.fail(usage(std::move(*error)));
  if (const auto error = check_size_of_names(arguments.lock.names)) return output.fail(*error);
  ClientOptions named = client;
  // Others see the name of the command as the holder, but not its arguments, which may contain secrets.
  named.holder = {.program = std::filesystem::path(arguments.command.front()).filename().string()};
  // On a terminal, SIGHUP means that the user has gone.
  if (arguments.campaign && !Descriptor(::open("/dev/tty", O_RDONLY | O_NONBLOCK | O_CLOEXEC)).valid())
    signals.survive_reloads();
  RunHealth health;
  if (arguments.health)
    if (const auto error = health.serve(*arguments.health, arguments.lock.title(), named, output))
      return output.fail(*error);
  for (bool has_led = false;; has_led = true) {
    Course course;
    course.record.start = std::chrono::system_clock::now();
    const int code = run_locked(named, arguments, has_led, signals, health, course, output);
    course.record.exit_code = code;
    if (!file.empty()) update_metrics_file(file, lock_label(arguments.lock.names), course.record, output);
    if (course.interrupt != 0) {
      flush_errors();
      signals.end_group(course.interrupt);
    }
    if (!course.campaigns_again) return code;
    output.note(fmt::format("standing by for '{}' again", arguments.lock.title()));
  }
}

Action prepare_run(const Input& input) {
  const auto grace = input.settings.duration("grace");
  RunArguments run{.lock = read_acquire_arguments(input), .command = input.line.program};
  run.lock.options.ttl = input.ttl(options::ttl_for_nodes(input.client));
  run.release = !input.line.has("no-release");
  if (const auto code = input.line.text("conflict-exit-code")) {
    const auto value = parse_number(*code, 0, 255);
    if (!value)
      reject(fmt::format("--conflict-exit-code: invalid exit code '{}'; expected a number from 0 to 255",
                         printable(*code)));
    run.conflict_exit_code = *value;
  }
  const auto ttl = input.settings.find("ttl");
  run.plan = or_reject(make_end_plan(run.lock.options.ttl.value(), run.lock.options.max_hold, grace,
                                     ttl ? ttl->where : "--ttl"));
  run.max_hold = std::exchange(run.lock.options.max_hold, std::nullopt);
  run.health = input.address("health");
  run.background = input.line.has("background");
  run.signals_command_only = input.line.has("signal-command-only");
  run.shell_timeout = input.settings.duration("shell-timeout");
  if (run.shell_timeout && !run.signals_command_only)
    reject(
        "--shell-timeout needs --signal-command-only; without that, the process group gets SIGTERM at once");
  run.campaign = input.line.has("campaign");
  if (run.campaign && (run.lock.try_once || run.lock.options.wait == milliseconds{0}))
    reject("--campaign waits for the lock, so it cannot be used with --try, --wait-settling or --wait 0");
  run.metrics_file = input.line.text("metrics-file").value_or("");
  if (input.line.text("at-least") && input.line.has("no-release"))
    reject("--at-least and --no-release cannot be used together; use --at-least alone");
  const auto at_least = input.settings.duration("at-least").value_or(milliseconds{0});
  if (run.max_hold && at_least > *run.max_hold)
    reject(fmt::format("--at-least ({}) must not exceed --max-hold ({})", format_duration(at_least),
                       format_duration(*run.max_hold)));
  const bool ends_with_us = has_session_locks(input.client.nodes);
  if (ends_with_us && !run.release)
    reject(
        "--no-release cannot be used with lock=session, which releases the lock when the process exits; "
        "use --at-least instead, or switch to lock=table");
  const bool nodes_keep_it = at_least <= input.client.max_ttl && !ends_with_us;
  (nodes_keep_it ? run.lock.options.min_hold : run.stay) = at_least;
  // A lock that another client hands over lasts only a few seconds at first. Refuse it if it is so short
  // that the command would get SIGTERM at once.
  run.lock.options.min_validity = run.plan.term_at();
  return action(run_command, std::move(run));
}

}  // namespace

extern const Command kRunCommand{
    .name = "run",
    .task = Task::locks,
    .arguments = "NAME ... -- CMD [ARG...]",
    .summary = "run a command while holding a lock",
    .description =
        "Waits for the lock, runs CMD, releases the lock and exits with CMD's exit code. Processes that "
        "outlive CMD keep the lock too, unless they have started a new session, as with setsid. REDLOCK_NAME "
        "and REDLOCK_TOKEN are set in CMD's environment. If the lock is lost, redlock sends SIGTERM and then "
        "SIGKILL to CMD and its descendants before another client can acquire the lock, and exits with 76."
        "\n\nWith several names, redlock acquires all of the locks or none, so you can list them in any "
        "order without risking a deadlock. REDLOCK_NAME and REDLOCK_TOKEN then refer to the first lock, and "
        "REDLOCK_OUTER lists the others as TOKEN:NAME.",
    .footer =
        "To run a cron job on only one of several hosts, set --at-least to more than the clock skew between "
        "the hosts but less than the interval between runs:"
        "\n\n  redlock run --wait-settling --at-least 30s --conflict-exit-code 0 NAME -- CMD"
        "\n\ncron does not have your shell's environment, so set PATH and REDLOCK_NODES in the crontab.",
    .prepare = prepare_run};

}  // namespace redlock::cli
