// Tells the user of `run` and `acquire` why there is no lock. It asks the nodes for details that the library's error
// lacks, such as who holds the lock.
#pragma once

#include <optional>

#include "cli/output/output.h"
#include "cli/settings/arguments.h"
#include "redlock/error.h"

namespace redlock::cli {

// Returns a failure if another program's data under the key of a lock caused `error`. Then nobody ever gets the lock.
std::optional<Failure> blocked(const ClientOptions& client, const AcquireArguments& arguments,
                               const Error& error);

struct Refusal {
  Failure failure;
  bool held = false;  // by another client
};
// With `verbose`, the message has the answers of all nodes even if they are alike.
Refusal explain_refusal(const ClientOptions& client, const AcquireArguments& arguments, const Error& error,
                        bool verbose);

}  // namespace redlock::cli
