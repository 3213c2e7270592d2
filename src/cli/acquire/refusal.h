// Tells the user of `run` and `acquire` why there is no lock. It asks the nodes for details that the
// library's error lacks, such as who holds the lock.
#pragma once

#include <optional>
#include <string_view>

#include "cli/acquire/arguments.h"
#include "cli/output/output.h"
#include "redlock/admin.h"
#include "redlock/error.h"

namespace redlock::cli {

// Whether `error` may come from another program's data under the lock's key. A node then refuses the lock as
// if another client held it: SET with NX fails for a key of any type.
bool may_be_foreign(const Error& error);

// Returns a failure if another program's data under the key of a lock caused `error`. Then nobody ever gets
// the lock.
std::optional<Failure> blocked(const ClientOptions& client, const AcquireArguments& arguments,
                               const Error& error);

struct Refusal {
  Failure failure;
  bool held = false;  // by another client
};
// With `verbose`, the message has the answers of all nodes even if they are alike.
Refusal explain_refusal(const ClientOptions& client, const AcquireArguments& arguments, const Error& error,
                        bool verbose);

// Returns a failure if any node has another application's data under the lock's key. A lock's key is a string
// with an expiry. While a node has any other value there, no client gets its vote for this lock, and redlock
// must not delete the value. `seen` is what `inspect` found. `remedy` is the end of the message.
std::optional<Failure> foreign_key(const ClientOptions& client, const admin::Inspection& seen,
                                   std::string_view remedy);

}  // namespace redlock::cli
