#include "cli/run/finish.h"

#include <fmt/format.h>
#include <poll.h>

#include <algorithm>
#include <initializer_list>
#include <vector>

#include "cli/display/lock_table.h"
#include "cli/output/progress.h"
#include "cli/run/not_started.h"
#include "cli/settings/databases.h"
#include "cli/system/advice.h"
#include "lock/core/api/lease_survival.h"
#include "lock/core/api/lock_request.h"
#include "lock/core/api/loss_cause.h"
#include "redlock/detached.h"
#include "redlock/duration.h"
#include "redlock/lock_manager.h"
#include "redlock/slots.h"

namespace redlock::cli {

namespace {

using std::chrono::milliseconds;

// Releases the lease just before the process exits, when no client is left to remove keys in the background.
// If too few nodes answer, their connections may be dead without any error, so it tries again on new
// connections. That second release needs `held`, the time since the acquisition, to keep the lock until
// `options.min_hold` is over.
Released release_with_retry(const ClientOptions& client, MultiLease& lease, const AcquireOptions& options,
                            milliseconds held) {
  std::vector<Detached> same;
  for (std::size_t i = 0; i < lease.names().size(); ++i)
    same.push_back({lease.names()[i], lease.tokens()[i], milliseconds{0}, lease.fencing_token()});
  const Released released = lease.release();
  if (released != Released::unknown) return released;
  auto manager = LockManager::create(client);
  if (!manager) return released;
  AcquireOptions rest;
  rest.ttl = options.ttl;
  rest.min_hold = std::max(options.min_hold - held, milliseconds{0});
  rest.watchdog = false;
  Released worst = Released::released;
  for (const Detached& one : same) {
    auto again = manager->adopt(one, rest);
    // adopt() reports `lost` if a majority of the nodes no longer has the key. So the first release has
    // worked, although too few nodes confirmed it.
    if (!again && again.error().code == ErrorCode::lost) continue;
    // Once adopted, the keys can still be already_gone: the first release continues in the background.
    if (!again || again->release() == Released::unknown) worst = Released::unknown;
  }
  return worst;
}

enum class MinHold { to_the_end, interrupted, lost };

// Waits for `rest`, or until the lease is lost, or until a signal asks the CLI to terminate. That signal is
// stored in `signal`.
MinHold keep_for_min_hold(const MultiLease& lease, const std::string& name, milliseconds rest,
                          Signals& signals, int& signal, const Output& output) {
  using Clock = std::chrono::steady_clock;
  const auto end = Clock::now() + rest;
  Progress progress(output);
  for (;;) {
    const auto left = std::chrono::ceil<milliseconds>(end - Clock::now());
    signal = end_requested(signals).value_or(0);
    if (ends_waiting(signal)) return MinHold::interrupted;
    if (lease.lost().stop_requested()) return MinHold::lost;
    if (left <= milliseconds{0}) return MinHold::to_the_end;
    progress.show(fmt::format("the command has exited; holding '{}' for another {} (--at-least)", name,
                              time_text(left)));
    pollfd event{signals.descriptor(), POLLIN, 0};
    ::poll(&event, 1, static_cast<int>(std::min(left, milliseconds{1000}).count()));
  }
}

struct Loss {
  std::string reason;
  std::string remedy;
};

auto query_nodes(ClientOptions client) {
  client.log = nullptr;
  client.observer = nullptr;
  return admin::status_with_masters(client, {.count_locks = false});
}

// Whether every majority includes a node that the guard keeps from voting. A valid lease then stays exclusive
// without its keys, which its next extension would restore.
bool is_quarantined(const ClientOptions& client) {
  const auto found = query_nodes(client);
  if (!found) return false;
  const auto may_vote = [](admin::GuardState state) {
    using enum admin::GuardState;
    return state != settling && state != unmarked && state != changed;
  };
  return std::ranges::count_if(found->status.nodes, may_vote, &admin::NodeStatus::state) <
         found->status.quorum;
}

// A node does not record why it is settling, but its uptime tells a restart from the other causes.
std::string why_settling(const std::vector<NodeReport>& nodes, const ClientOptions& client,
                         milliseconds held) {
  constexpr std::chrono::seconds kUptimeResolution{1};
  // After an earlier restart, the node would have finished settling before the lease's last extension.
  const auto recent = std::min(held, 2 * client.max_ttl + client.guard.grace) + kUptimeResolution;
  const auto found = query_nodes(client);
  bool restarted = false, stayed_up = false, is_cluster = false;
  for (std::size_t i = 0; found && i < nodes.size(); ++i) {
    const auto uptime = found->status.nodes.at(i).uptime;
    if (nodes[i].cause != Cause::settling || !uptime) continue;
    (*uptime <= recent ? restarted : stayed_up) = true;
    is_cluster = is_cluster || !found->masters[i].empty();
  }
  if (restarted == stayed_up) return "a failover, a restart or another event that can cause data loss";
  if (restarted) return "a restart";
  return is_cluster ? "a failover, resharding or data loss in the cluster"
                    : "a failover, data loss, a clock jump or 'redlock init --reconfigure'";
}

// Names the first node for each cause of a failure, in the server's own words if there are any.
std::string failures_of(const std::vector<NodeReport>& nodes) {
  std::string text;
  for (auto node = nodes.begin(); node != nodes.end(); ++node) {
    if (node->cause == Cause::none || std::ranges::find(nodes, node->cause, &NodeReport::cause) != node)
      continue;
    std::string cause(to_string(node->cause));
    std::ranges::replace(cause, '_', ' ');
    text += fmt::format("{}{}: {}{}{}", text.empty() ? "" : ", ", node->node, cause,
                        node->text.empty() ? "" : ": ", node->text);
  }
  return text;
}

// `error` comes from one more attempt to extend the lease, made after the command was ended. It is empty if
// that attempt succeeded, because the nodes have recovered. `held` is the time since the lock was acquired.
// If the nodes are settling, this call queries them for the cause.
Loss explain_loss(const std::optional<Error>& error, const AcquireArguments& lock,
                  const ClientOptions& client, milliseconds held) {
  const std::vector<NodeReport> nodes = error ? error->nodes : std::vector<NodeReport>();
  const auto count = [&](std::initializer_list<Cause> causes) {
    return static_cast<std::size_t>(std::ranges::count_if(nodes, [&](const NodeReport& node) {
      return std::find(causes.begin(), causes.end(), node.cause) != causes.end();
    }));
  };
  // Whether so many nodes failed with these causes that the others are no majority.
  const auto decide = [&](std::initializer_list<Cause> causes) {
    return !nodes.empty() && nodes.size() - count(causes) <= nodes.size() / 2;
  };
  const std::string see_status = "check the nodes with " + mentioned_redlock({"status"});
  std::string cure = see_status;
  if (core::longer_ttl_survives(nodes, has_session_locks(client.nodes)))
    cure += "; " + core::survival_advice(lock.options.ttl.value(), client.guard.grace);
  const std::string ttl_options = lock.options.ttl.value() < client.max_ttl ? "--ttl" : "--max-ttl and --ttl";

  if (count({Cause::mismatch}) > 0)
    return {"another client or 'redlock init --reconfigure' changed a node's deployment settings",
            mentioned_redlock({"status"}) + " shows what to do"};
  if (decide({Cause::held})) {
    std::vector<std::string> names;
    for (const LockName& name : lock.names) names.push_back(name.str());
    return {"the lease's keys were removed, possibly by 'redlock break'",
            mentioned_redlock(about_locks("inspect", names)) + " shows the current holder"};
  }
  if (count({Cause::own_clock}) > 0 && nodes.size() == 1)
    return {
        "the clocks of this machine and the node moved apart, because one was set, stopped or ran at the "
        "wrong rate",
        "check both clocks, and avoid pausing either machine"};
  if (count({Cause::own_clock}) > 0)
    return {"this machine's clock stopped (as happens when a VM is paused) or is running at the wrong rate",
            "check the clock source, and avoid pausing the machine"};
  if (count({Cause::settling}) > 0 && decide({Cause::settling, Cause::held}))
    return {"most nodes are settling (quarantined) after " + why_settling(nodes, client, held), cure};
  if (count({Cause::no_owner}) > 0 && decide({Cause::no_owner, Cause::settling, Cause::held}))
    return {"its cluster slots had no confirmed owner, which can happen during a failover or resharding",
            cure};
  if (count({Cause::read_only}) > 0 && decide({Cause::read_only, Cause::settling, Cause::held}))
    return {"one or more nodes became read-only replicas, possibly because of a failover", cure};
  if (decide({Cause::authentication, Cause::permission}))
    return {"the nodes denied access", "check the password and the user's permissions"};
  if (decide({Cause::timed_out, Cause::connecting, Cause::backlog}))
    return {"the nodes did not respond in time to extend the lease",
            "if the nodes are up but slow, increase " + ttl_options};
  const std::size_t fine = count({Cause::none});
  if (!nodes.empty() && fine <= nodes.size() / 2)
    return {fmt::format("too few nodes were available to extend the lease ({})", failures_of(nodes)), cure};
  // With several locks, `detail` may only name the lock that failed, which explains nothing.
  const bool only_names_lock = error && std::ranges::any_of(lock.names, [&](const LockName& name) {
                                 return error->detail == core::detail_for_lock(name.str());
                               });
  if (error && !error->detail.empty() && !only_names_lock) return {error->detail, see_status};
  return {
      "its lease was not extended in time because this process was paused, or the nodes were slow or failing "
      "over",
      "increase " + ttl_options + " to tolerate longer delays"};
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
  return explain_loss(extended ? std::nullopt : std::optional(extended.error()), arguments.lock, client,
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
  return failure(ErrorCode::lost,
                 fmt::format("{} '{}': {}; {} ({} after it started); {}",
                             outcome.outlasted ? "released the lock" : "lost the lock",
                             arguments.lock.title(), loss.reason, end, time_text(held), loss.remedy));
}

Failure gone(const std::string& name) {
  return failure(
      ErrorCode::lost,
      fmt::format("'{}' was missing from the nodes when the command exited, so another client may have held "
                  "the lock at the same time; find out what deleted the lock's keys",
                  name));
}

// For --no-release: leaves the lock on the nodes, where it expires one TTL from now. Returns the exit code.
int leave_locked(const RunArguments& arguments, const Supervisor::Outcome& outcome, MultiLease& lease,
                 Output& output) {
  const auto longer = lease.extend();
  output.leave_stdout();
  if (!longer && longer.error().code == ErrorCode::lost) return output.fail(gone(arguments.lock.title()));
  if (!longer)
    output.note(fmt::format("'{}' may expire in less than {} because it could not be extended: {}",
                            arguments.lock.title(), format_duration(arguments.lock.options.ttl.value()),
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
    release_with_retry(client, lease, arguments.lock.options, arguments.stay);
    return outcome.change.exit_code;
  }
  output.note(fmt::format("interrupted: '{}' will expire in {}, before the --at-least period of {} ends",
                          name, format_duration(arguments.lock.options.ttl.value()),
                          format_duration(arguments.stay)));
  const int code = leave_locked(arguments, outcome, lease, output);
  // After ^C, return 128 + the number of the signal. For this code, cli.cpp ends the CLI by the signal
  // itself, so that a loop in the shell ends, too.
  return signal != 0 && signals.typed(signal) ? kSignalBase + signal : code;
}

}  // namespace

int finish_run(const ClientOptions& client, const RunArguments& arguments, const Supervisor::Outcome& outcome,
               MultiLease& lease, milliseconds held, Signals& signals, Output& output) {
  if (arguments.stay > held && !outcome.lost && outcome.change.exec_error == 0)
    return finish_after_stay(client, arguments, outcome, lease, held, signals, output);
  if (!arguments.release && outcome.change.exec_error == 0 && !outcome.lost)
    return leave_locked(arguments, outcome, lease, output);
  const Loss loss = outcome.lost ? why_lost(client, arguments, outcome, lease, held) : Loss{};
  if (outcome.survived) lease.detach();  // the command still works, so keys that are left must expire
  // If the command could not be started, free the lock at once, so that another host can do the work.
  const AcquireOptions& options = arguments.lock.options;
  const Released released =
      outcome.change.exec_error != 0 ? lease.release_now() : release_with_retry(client, lease, options, held);
  if (outcome.change.exec_error != 0)
    return output.fail(not_started(arguments.command.front(), outcome.change.exec_error));
  output.leave_stdout();
  if (outcome.lost) return output.fail(lost_while_running(arguments, outcome, loss, held));
  const std::string name = arguments.lock.title();
  if (released == Released::already_gone && !is_quarantined(client)) return output.fail(gone(name));
  if (released == Released::unknown)
    output.note(
        fmt::format("'{}' may not have been released, because no majority of the nodes confirmed it in time; "
                    "it will expire within {}",
                    name, format_duration(std::max(options.ttl.value(), options.min_hold))));
  return outcome.change.exit_code;
}

}  // namespace redlock::cli
