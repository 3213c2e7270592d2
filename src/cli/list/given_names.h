// Finds the locks that the NAME arguments of `inspect` and `break` stand for. A name is taken literally if
// such a lock exists. Otherwise it may be what `list` prints for a lock: its name with escapes, or with "…"
// in place of its middle.
#pragma once

#include <string>
#include <vector>

#include "cli/output/output.h"
#include "cli/settings/arguments.h"

namespace redlock::cli {

struct GivenName {
  LockName name;
  std::string label;  // printable: the argument, or the whole name if the argument was shortened
};

// Returns the repeated arguments. Throws UsageError.
std::vector<std::string> read_names(const Input& input);

// Asks the nodes only about arguments that may have another meaning than the literal one.
expected<std::vector<GivenName>, Failure> resolve_names(const ClientOptions& client,
                                                        const std::vector<std::string>& texts,
                                                        const Output& output);

}  // namespace redlock::cli
