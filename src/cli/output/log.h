// The log of the CLI. The library logs on the thread that extends leases, which must never block. So log
// lines are only queued, and another thread writes them (cli/system/standard_error.h).
#pragma once

#include "cli/output/output.h"
#include "redlock/options.h"

namespace redlock::cli {

// Sets ClientOptions::log, and ClientOptions::observer if the log is in JSON. `verbosity` is the number of
// -v. Without -v only errors are logged, which say why no lock can be acquired.
void set_log(ClientOptions& client, int verbosity, bool json, const Output& output);

}  // namespace redlock::cli
