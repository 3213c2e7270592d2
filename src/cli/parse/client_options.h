// Turns the settings into the options of the library's client.
#pragma once

#include <string>
#include <vector>

#include "cli/parse/command.h"

namespace redlock::cli {

// Throws UsageError. The error names the place that the bad value came from. Appends to `warnings`.
ClientOptions client_options(const Command& command, const CommandLine& line, const Settings& settings,
                             std::vector<std::string>& warnings);

}  // namespace redlock::cli
