// Waits for one lock or several. The library's call blocks, so it runs in a thread of its own. Meanwhile the
// main thread reads signals and shows how long it has been waiting.
#pragma once

#include <functional>
#include <optional>
#include <stop_token>
#include <string_view>
#include <thread>

#include "cli/output/output.h"
#include "cli/settings/arguments.h"
#include "cli/system/signals.h"
#include "redlock/lock_manager.h"

namespace redlock::cli {

struct Waited {
  std::optional<expected<MultiLease, Error>> result;
  int signal = 0;  // the signal that ended the wait; no lock is held then
  // This thread finds out who holds the lock, and prints it. It may still wait for a silent node after the
  // lock is granted. To wait for the thread then would use up the lease. So only the destructor of Waited
  // does that.
  std::jthread asks;
};

// `client` must be the options with which `manager` was created.
Waited wait_for_lock(const ClientOptions& client, LockManager& manager, const AcquireArguments& arguments,
                     Signals& signals, const Output& output);

// Returns a signal that asks the program to end, if one has arrived. On ^Z, stops the program until it is
// continued. Drops all other signals.
std::optional<int> end_requested(Signals& signals);

// Runs `work` in a thread of its own, and calls `meanwhile` on this thread several times a second. If a signal asks
// the program to end, requests a stop through the stop_token; `work` should then return soon. Returns after `work`
// has ended: that signal, or 0 if there was none.
int run_until_signal(Signals& signals, const std::function<void(const std::stop_token&)>& work,
                     const std::function<void()>& meanwhile = {});

Failure interrupted(int signal, std::string_view name);

}  // namespace redlock::cli
