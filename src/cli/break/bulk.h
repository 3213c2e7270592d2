// `redlock break` for several locks, a pattern or a dry run. It first reads who holds the locks. Only these
// holders lose them, even with --yes.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "cli/list/given_names.h"
#include "cli/output/output.h"
#include "cli/system/signals.h"

namespace redlock::cli {

struct BreakArguments {
  std::vector<std::string> names;
  std::optional<std::string> pattern;
  bool yes = false;
  bool now = false;
  bool dry_run = false;
};

// `given` are the locks that `arguments.names` stand for. Returns the exit code.
int break_in_bulk(const ClientOptions& client, const BreakArguments& arguments,
                  const std::vector<GivenName>& given, Signals& signals, Output& output);

}  // namespace redlock::cli
