// Breaks many locks at once, for the CLI. break_lock() runs the same steps for one lock.
#pragma once

#include <cstddef>
#include <functional>
#include <span>
#include <string>
#include <vector>

#include "redlock/admin.h"

namespace redlock::admin {

// A lock as it was shown to the user. If it has changed hands since, it is not broken.
struct BreakTarget {
  LockName name;
  std::vector<std::string> owners{};  // of its keys on all nodes
  // The tokens that held the lock; only their keys are replaced. If nobody was known to hold it, the keys of
  // all `owners` are replaced, unless one of them holds the lock by now.
  std::vector<std::string> holders{};
};

// Like find_locks(), but searches every node that answers, so it also finds keys on a minority.
expected<FoundLocks, Error> find_locks_and_leftovers(const ClientOptions& options, const FindOptions& call);

// Whether the node was searched, but does not count, because it cannot vote and so may have lost keys.
bool was_searched_in_vain(const NodeReport& node);

// Whether a key outlasts the quarantine. If the lock is free, such a key is left over from a long lock. Other
// keys of a free lock soon disappear by themselves.
bool has_lasting_key(const Inspection& seen, const ClientOptions& options);

BreakTarget break_target(LockName name, const Inspection& seen);

// Returns for each target what break_lock() would. Each lock is freed when its own holder's lease has ended,
// so the waits overlap. `call.owners` is ignored. `started` gets the number of targets that were read so far.
// Error: invalid.
expected<std::vector<expected<Break, Error>>, Error> break_locks(
    const ClientOptions& options, std::span<const BreakTarget> targets, const BreakOptions& call,
    const std::function<void(std::size_t)>& started = {});

}  // namespace redlock::admin
