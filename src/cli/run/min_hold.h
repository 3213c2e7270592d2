// Holds the lock after the command of `redlock run --at-least D` has ended, until D is over. The nodes keep a
// lock by themselves for at most max_ttl. If D is longer, this program must stay and extend the lease.
#pragma once

#include <chrono>
#include <string>

#include "cli/output/output.h"
#include "cli/system/signals.h"
#include "redlock/multi_lease.h"

namespace redlock::cli {

enum class MinHold { to_the_end, interrupted, lost };

// Waits for `rest`, or until the lease is lost, or until a signal asks the program to end. That signal is
// stored in `signal`.
MinHold keep_for_min_hold(const MultiLease& lease, const std::string& name, std::chrono::milliseconds rest,
                          Signals& signals, int& signal, const Output& output);

}  // namespace redlock::cli
