// Writes the file of `redlock run --metrics-file`. node_exporter may read it at any time, so it is replaced
// atomically.
#pragma once

#include <optional>
#include <string>

#include "cli/output/output.h"
#include "cli/run/run_metrics.h"

namespace redlock::cli {

// Returns why the file cannot be written, in one line. Call it before the lock is acquired.
std::optional<std::string> metrics_file_error(const std::string& path);

// Adds the run to the metrics in the file. A failure is only printed as a note: the command has run, and its
// exit code matters more.
void update_metrics_file(const std::string& path, const std::string& lock, const RunRecord& run,
                         const Output& output);

}  // namespace redlock::cli
