// Acquires the locks for `run` and `acquire`: connects, waits, and explains a failure. Before a long wait it
// checks whether the wait can end at all. If another program stores data under the lock's key, nobody ever
// gets the lock.
#pragma once

#include <functional>
#include <optional>
#include <string_view>
#include <thread>

#include "cli/acquire/arguments.h"
#include "cli/output/output.h"
#include "cli/system/signals.h"
#include "redlock/lock_manager.h"

namespace redlock::cli {

struct Acquired {
  std::optional<LockManager> manager;  // must live as long as the lease
  std::optional<MultiLease> lease;
  std::optional<Failure> failure;  // set if there is no lease
  // This thread finds out who holds the lock, and prints it. The destructor of Taken waits for the thread,
  // which may take seconds if a node is silent. So release or detach the lease before the destructor runs.
  std::jthread asks;
  bool held = false;  // there is no lease because another client holds the lock
};

// Calls `on_wait` if the lock cannot be had at once, before it waits.
Acquired acquire_locks(const ClientOptions& client, const AcquireArguments& arguments, Signals& signals,
                       const Output& output, const std::function<void()>& on_wait = {});

Failure interrupted(int signal, std::string_view name);

}  // namespace redlock::cli
