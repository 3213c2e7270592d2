// Finds data of other programs under the keys of locks. A lock's key is a string with an expiry. Any other
// value under that key, such as a list, belongs to another program. While a node has such a value, no client
// gets the node's vote for this lock. redlock must not delete the value.
#pragma once

#include <optional>

#include "cli/output/output.h"
#include "redlock/admin.h"
#include "redlock/options.h"

namespace redlock::cli {

// Returns a failure if any node has another program's data under the lock's key. `seen` is what `inspect`
// found there. `remedy` is the end of the message.
std::optional<Failure> foreign_key(const ClientOptions& client, const admin::Inspection& seen,
                                   std::string_view remedy);
// Returns a failure only if so many nodes have other programs' data that no majority is left for the lock.
std::optional<Failure> blocked_by_foreign_key(const ClientOptions& client, const admin::Inspection& seen);

}  // namespace redlock::cli
