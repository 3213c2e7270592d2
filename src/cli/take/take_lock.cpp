#include "cli/take/take_lock.h"

#include <poll.h>

#include <algorithm>
#include <chrono>
#include <utility>

#include "cli/output/progress.h"
#include "cli/password/password_command.h"
#include "cli/take/outer_locks.h"
#include "cli/take/refusal.h"
#include "cli/take/waiting.h"

namespace redlock::cli {

namespace {

Taken failed(Failure why) {
  Taken taken;
  taken.failure = std::move(why);
  return taken;
}

// Whether `error` may come from another program's data under the lock's key. A node then refuses the lock as
// if another client held it: SET with NX fails for a key of any type.
bool may_be_foreign(const Error& error) {
  return error.code == ErrorCode::contended ||
         std::any_of(error.nodes.begin(), error.nodes.end(),
                     [](const NodeReport& node) { return node.cause == Cause::wrong_type; });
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

// Repeats single attempts until the nodes either grant the lock or report a holder. It never joins the queue: there, each
// host of a scheduled job would get the lock in turn.
Waited wait_out_settling(const ClientOptions& client, LockManager& manager, const AcquireArguments& arguments,
                         Signals& signals, const Output& output) {
  using Clock = std::chrono::steady_clock;
  constexpr int kRetryIntervalMs = 500;
  // Long enough for the nodes to restart once more. A server that keeps evicting keys would settle forever.
  const auto deadline = Clock::now() + 2 * (client.max_ttl + client.guard.grace);
  Progress progress(output);
  progress.show("waiting for the nodes to leave quarantine (^C to cancel)");
  while (true) {
    pollfd pending{signals.descriptor(), POLLIN, 0};
    ::poll(&pending, 1, kRetryIntervalMs);
    if (const auto signal = end_requested(signals)) return {std::nullopt, *signal, {}};
    Waited waited = wait_for_lock(client, manager, arguments, signals, output);
    const bool undecided = failed_with(waited, ErrorCode::settling) ||
                           failed_with(waited, ErrorCode::too_slow) ||
                           failed_with(waited, ErrorCode::no_quorum);
    if (!undecided || Clock::now() >= deadline) return waited;
  }
}

}  // namespace

Taken take_lock(const ClientOptions& client, const AcquireArguments& arguments, Signals& signals,
                const Output& output, const std::function<void()>& on_wait) {
  for (const LockName& name : arguments.names)
    if (auto refused = refuse_outer(client, name)) return failed(std::move(*refused));
  auto manager = LockManager::create(client);
  if (!manager) return failed(failure(client, manager.error()));

  const bool waits = !arguments.try_once && arguments.options.wait != std::chrono::milliseconds{0};
  const auto start = std::chrono::steady_clock::now();
  AcquireArguments look = arguments;
  look.try_once = true;
  Waited waited = wait_for_lock(client, *manager, look, signals, output);
  // An attempt that waited for the password command may have used up its ttl. It does not count as the one try.
  for (bool again = static_cast<bool>(client.credentials);
       again && failed_with(waited, ErrorCode::too_slow);) {
    again = blames_password_command(waited.result->error());
    waited = wait_for_lock(client, *manager, look, signals, output);
  }
  if (arguments.wait_settling && failed_with(waited, ErrorCode::settling)) {
    if (on_wait) on_wait();
    waited = wait_out_settling(client, *manager, look, signals, output);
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
    waited = wait_for_lock(client, *manager, from_now(arguments, start), signals, output);
  }

  if (waited.signal != 0) return failed(interrupted(waited.signal, arguments.title()));
  auto& lease = *waited.result;
  if (lease) {
    Taken taken;
    taken.manager = std::move(*manager);
    taken.lease = std::move(*lease);
    taken.asks = std::move(waited.asks);
    return taken;
  }
  manager = unexpected<Error>(lease.error());
  Refusal refusal = explain_refusal(client, arguments, lease.error(), output.verbose);
  Taken taken = failed(std::move(refusal.failure));
  taken.held = refusal.held;
  return taken;
}

}  // namespace redlock::cli
