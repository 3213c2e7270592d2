// The library's call blocks, so it runs in a thread of its own. Meanwhile the main thread reads signals and
// shows how long it has been waiting.
#include "cli/acquire/acquire_locks.h"

#include <fmt/format.h>
#include <poll.h>
#include <sys/eventfd.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <memory>
#include <string>
#include <system_error>
#include <utility>
#include <vector>

#include "cli/acquire/outer_locks.h"
#include "cli/acquire/refusal.h"
#include "cli/acquire/wait_reason.h"
#include "cli/display/status_table.h"
#include "cli/output/progress.h"
#include "cli/password/password_command.h"
#include "cli/system/synchronized.h"
#include "lock/config/one_client.h"
#include "lock/core/api/timeout_cause.h"

namespace redlock::cli {

namespace {

struct Waited {
  std::optional<expected<MultiLease, Error>> result;
  int signal = 0;  // the signal that ended the wait; no lock is held then
  // This thread finds out who holds the lock, and prints it. It may still wait for a silent node after the
  // lock is granted. To wait for the thread then would use up the lease. So only the destructor of Waited
  // does that.
  std::jthread asks;
};

std::string waited_text(std::int64_t seconds) {
  return seconds < 60 ? fmt::format("{} s", seconds) : long_time(std::chrono::seconds{seconds});
}

// On a narrow terminal, the reason matters more than the name, which the user has just seen.
void show_wait(Progress& progress, const std::string& title, std::int64_t seconds, const WaitReason& reason) {
  const std::string waited = waited_text(seconds);
  const std::string why = reason.brief.empty() ? "" : ": " + reason.now();
  progress.show_best({fmt::format("waiting for '{}' ({}; ^C to cancel){}", title, waited, why),
                      fmt::format("waiting for '{}' ({}){}", title, waited, why),
                      why.empty() ? fmt::format("waiting for '{}' ({})", title, waited)
                                  : fmt::format("waiting ({}){}", waited, why)});
}

// A single attempt waits for slow nodes for most of the TTL, which may be longer than --wait. Returns when to
// cancel it. Even a very short --wait leaves time to connect.
std::chrono::milliseconds limit_of_attempt(const ClientOptions& client, const AcquireArguments& arguments) {
  using std::chrono::milliseconds;
  const milliseconds wait = arguments.options.wait.value_or(milliseconds{0});
  if (!arguments.try_once || arguments.wait_for_nodes || wait == milliseconds{0}) return milliseconds::max();
  const milliseconds login = client.credentials ? client.credentials.options().timeout : milliseconds{0};
  return std::max(wait, client.connect_timeout + login);
}

// `client` must be the options with which `manager` was created. If the lock is granted and a signal arrives
// at the same time, the signal wins, and the lock is released.
Waited wait_for_lock(const ClientOptions& client, LockManager& manager, const AcquireArguments& arguments,
                     Signals& signals, const Output& output) {
  const Descriptor done = opened(::eventfd(0, EFD_CLOEXEC), "eventfd");
  Waited waited;
  std::stop_source stop;
  AcquireOptions options = arguments.options;
  options.stop = stop.get_token();
  if (arguments.try_once) options.wait = std::chrono::milliseconds{0};
  std::vector<std::string> names;
  for (const LockName& name : arguments.names) names.push_back(name.str());
  const std::string title = arguments.title();
  {
    std::jthread worker([&] {
      if (!arguments.shared && !arguments.permits) {
        waited.result = manager.acquire_all(names, options);
      } else {
        auto share = arguments.shared ? manager.acquire_shared(names.front(), options)
                                      : manager.acquire_permit(names.front(), *arguments.permits, options);
        waited.result = std::move(share).map([](Lease lease) { return MultiLease(std::move(lease)); });
      }
      ::eventfd_write(done.number(), 1);
    });
    Progress progress(output);
    using Clock = std::chrono::steady_clock;
    const auto start = Clock::now();
    pollfd events[] = {{done.number(), POLLIN, 0}, {signals.descriptor(), POLLIN, 0}};
    // When to find out next why the call waits, in seconds since its start. On a terminal, the result is
    // shown after the progress. Elsewhere it gets a line of its own, after 10 s and then each minute.
    std::int64_t next_look = progress.seen() ? 2 : 10;
    const auto reason = std::make_shared<Synchronized<WaitReason>>();
    const auto limit = limit_of_attempt(client, arguments);
    while (waited.signal == 0) {
      const auto left = limit - std::chrono::floor<std::chrono::milliseconds>(Clock::now() - start);
      if (left.count() <= 0) stop.request_stop();
      ::poll(events, 2, static_cast<int>(std::clamp<std::int64_t>(left.count(), 1, 1000)));
      if (const auto signal = end_requested(signals)) waited.signal = *signal;
      if ((events[0].revents & POLLIN) != 0) break;
      const auto seconds = std::chrono::duration_cast<std::chrono::seconds>(Clock::now() - start).count();
      if (seconds >= 1) show_wait(progress, title, seconds, reason->get());
      if (output.json || seconds < next_look) continue;
      next_look = seconds + (progress.seen() ? 15 : 60);
      // The thread may outlive this call, so it gets copies of the arguments.
      const auto ask = [client, locks = arguments.names, title, &output, seconds, reason,
                        shown = progress.seen()](const std::stop_token& over) {
        const WaitReason why = reason_to_wait(client, locks);
        if (shown) return reason->set(why);
        if (over.stop_requested()) return;
        output.note(fmt::format("waiting for '{}' ({} so far); {}{}", title, waited_text(seconds), why.now(),
                                why.details));
      };
      try {
        waited.asks = std::jthread(ask);
      } catch (const std::system_error&) {  // NOLINT(bugprone-empty-catch): the wait goes on without a reason
      }
    }
    if (waited.signal != 0) stop.request_stop();
    waited.asks.request_stop();
  }
  if (waited.signal != 0 && *waited.result) (*waited.result)->release_now();
  return waited;
}

Acquired failed(Failure why) {
  Acquired acquired;
  acquired.failure = std::move(why);
  return acquired;
}

// Whether it is useless to wait after this error.
bool is_hopeless(const Error& error) {
  return error.code == ErrorCode::denied || error.code == ErrorCode::invalid;
}

// Returns `arguments` with --wait shortened by the time that has passed since `start`.
AcquireArguments from_now(AcquireArguments arguments, std::chrono::steady_clock::time_point start) {
  using std::chrono::milliseconds;
  const auto gone = std::chrono::duration_cast<milliseconds>(std::chrono::steady_clock::now() - start);
  if (arguments.options.wait)
    *arguments.options.wait = std::max(*arguments.options.wait - gone, milliseconds{1});
  return arguments;
}

bool failed_with(const Waited& waited, ErrorCode code) {
  return waited.signal == 0 && !*waited.result && waited.result->error().code == code;
}

// Whether the wait ended before a majority could answer, although it is not late either.
bool was_cut_short(const Waited& waited) {
  return waited.signal == 0 && !*waited.result && core::is_cut_short(waited.result->error());
}

// Whether the nodes have neither granted the lock nor reported a holder, but may do so later.
bool is_undecided(const Waited& waited) {
  return failed_with(waited, ErrorCode::settling) || failed_with(waited, ErrorCode::too_slow) ||
         failed_with(waited, ErrorCode::no_quorum);
}

// Whether nodes settle, load their data or are slow, as opposed to being down.
bool is_temporary(const Waited& waited) {
  if (failed_with(waited, ErrorCode::settling) || failed_with(waited, ErrorCode::too_slow)) return true;
  if (!failed_with(waited, ErrorCode::no_quorum) || blames_password_command(waited.result->error()))
    return false;
  const std::vector<NodeReport>& nodes = waited.result->error().nodes;
  const auto may_vote = [](const NodeReport& node) {
    constexpr std::array kCauses{Cause::none,    Cause::connecting, Cause::timed_out,
                                 Cause::loading, Cause::settling,   Cause::held};
    return std::ranges::count(kCauses, node.cause) > 0;
  };
  return std::ranges::count_if(nodes, may_vote) > std::ssize(nodes) / 2;
}

bool has_loading_node(const Error& error) {
  return std::ranges::count(error.nodes, Cause::loading, &NodeReport::cause) > 0;
}

// Repeats single attempts until the nodes either grant the lock or report a holder. It never joins the queue:
// there, each host of a scheduled job would get the lock in turn.
Waited wait_out_settling(const ClientOptions& client, LockManager& manager, const AcquireArguments& arguments,
                         std::chrono::steady_clock::time_point start, Signals& signals,
                         const Output& output) {
  using Clock = std::chrono::steady_clock;
  constexpr int kRetryIntervalMs = 500;
  // Long enough for the nodes to restart once more. A server that keeps evicting keys would settle forever.
  const auto limit = 2 * (client.max_ttl + client.guard.grace);
  auto deadline = arguments.wait_for_nodes ? start + *arguments.wait_for_nodes : Clock::now() + limit;
  // A node's quarantine begins only when it has loaded its data, so loading may take as long again.
  const auto last_deadline = arguments.wait_for_nodes ? deadline : deadline + limit;
  Progress progress(output);
  progress.show("waiting for the nodes to be ready (^C to cancel)");
  while (true) {
    pollfd pending{signals.descriptor(), POLLIN, 0};
    ::poll(&pending, 1, kRetryIntervalMs);
    if (const auto signal = end_requested(signals)) return {std::nullopt, *signal, {}};
    Waited waited = wait_for_lock(client, manager, arguments, signals, output);
    if (!is_undecided(waited)) return waited;
    if (has_loading_node(waited.result->error())) deadline = std::min(Clock::now() + limit, last_deadline);
    if (Clock::now() >= deadline) return waited;
  }
}

}  // namespace

Acquired acquire_locks(const ClientOptions& client, const AcquireArguments& arguments, Signals& signals,
                       const Output& output, const std::function<void()>& on_wait) {
  for (const LockName& name : arguments.names)
    if (auto refused = refuse_outer(client, name)) return failed(std::move(*refused));
  options::is_one_client = true;
  auto manager = LockManager::create(client);
  if (!manager) return failed(failure(client, manager.error()));

  const bool waits = !arguments.try_once && arguments.options.wait != std::chrono::milliseconds{0};
  const auto start = std::chrono::steady_clock::now();
  AcquireArguments look = arguments;
  look.try_once = true;
  Waited waited = wait_for_lock(client, *manager, look, signals, output);
  // An attempt that waited for the password command may have used up its TTL. It does not count as the one
  // try.
  for (bool again = static_cast<bool>(client.credentials);
       again && failed_with(waited, ErrorCode::too_slow);) {
    again = blames_password_command(waited.result->error());
    waited = wait_for_lock(client, *manager, look, signals, output);
  }
  if (arguments.wait_for_nodes ? is_undecided(waited) : arguments.wait_settling && is_temporary(waited)) {
    if (on_wait) on_wait();
    waited = wait_out_settling(client, *manager, look, start, signals, output);
  }
  const bool none = waited.signal == 0 && !*waited.result && !is_hopeless(waited.result->error());
  if (waits && none && may_be_foreign(waited.result->error())) {
    // blocked() opens connections of its own. Close those of the manager before, so that the nodes never
    // have to serve both.
    manager = unexpected<Error>(waited.result->error());
    if (auto failure = blocked(client, arguments, waited.result->error())) return failed(std::move(*failure));
    manager = LockManager::create(client);
    if (!manager) return failed(failure(client, manager.error()));
  }
  if (waits && none) {
    if (on_wait) on_wait();
    const Error first = waited.result->error();
    // An unlimited wait for the wrong type of server never ends in an error.
    const bool is_unreachable = first.code == ErrorCode::no_quorum || first.code == ErrorCode::too_slow;
    if (is_unreachable && !arguments.options.wait && output.doubts_server_type())
      output.note("waiting for the node to respond; " + output.guessed_server);
    waited = wait_for_lock(client, *manager, from_now(arguments, start), signals, output);
    if (first.code == ErrorCode::contended && was_cut_short(waited)) waited.result = unexpected<Error>(first);
  }

  if (waited.signal != 0) return failed(interrupted(waited.signal, arguments.title()));
  auto& lease = *waited.result;
  if (lease) {
    Acquired acquired;
    acquired.manager = std::move(*manager);
    acquired.lease = std::move(*lease);
    acquired.asks = std::move(waited.asks);
    return acquired;
  }
  manager = unexpected<Error>(lease.error());
  Refusal refusal = explain_refusal(client, arguments, lease.error(), output.verbose);
  Acquired acquired = failed(std::move(refusal.failure));
  acquired.held = refusal.held;
  return acquired;
}

Failure interrupted(int signal, std::string_view name) {
  return cancelled(
      kSignalBase + signal,
      fmt::format("interrupted by {} while waiting for '{}'; no locks are held", signal_name(signal), name));
}

}  // namespace redlock::cli
