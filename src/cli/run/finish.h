// What `redlock run` does with its lease once the command has exited, and how it reports a lost one.
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <vector>

#include "cli/acquire/arguments.h"
#include "cli/output/output.h"
#include "cli/run/supervisor.h"

namespace redlock::cli {

struct RunArguments {
  AcquireArguments lock;
  EndPlan plan{};
  int conflict_exit_code = number(Exit::held);
  bool release = true;  // false: do not release the lock; it expires one TTL after the command's end
  std::vector<std::string> command;
  // The longest time for which the command may hold the lock (--max-hold). It is not in `lock.options`,
  // because the library would then end the lease even if the command still runs. But a command that cannot be
  // ended must keep the lock.
  std::optional<std::chrono::milliseconds> max_hold{};
  bool background = false;  // hold the lock until daemons have exited, too
  // The value of --at-least, the least time to hold the lock, if it is longer than max_ttl; else 0. The nodes
  // keep a lock by themselves for at most max_ttl. For a longer time, the CLI stays after the end of its
  // command and extends the lease.
  std::chrono::milliseconds stay{0};
  std::string metrics_file{};  // where to write metrics for node_exporter; empty: nowhere
  std::optional<ListenAddress> health{};
  bool campaign = false;  // after a loss, wait for the lock again
  bool signals_command_only = false;
  std::optional<std::chrono::milliseconds> shell_timeout{};
};

// Releases the lock, or leaves it on the nodes for --no-release and --at-least. Returns the exit code of the
// CLI. `held` is the time since the lock was acquired.
int finish_run(const ClientOptions& client, const RunArguments& arguments, const Supervisor::Outcome& outcome,
               MultiLease& lease, std::chrono::milliseconds held, Signals& signals, Output& output);

}  // namespace redlock::cli
