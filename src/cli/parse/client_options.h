// Turns the settings into the options of the library's client.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "cli/parse/command.h"

namespace redlock::cli {

// Throws UsageError. The error names the place that the bad value came from. Appends to `warnings`.
ClientOptions client_options(const Command& command, const CommandLine& line, const Settings& settings,
                             std::vector<std::string>& warnings);

// Returns the CLI's name for a field of the library's options: --max-ttl for max_ttl.
std::string option_for(std::string_view field);

}  // namespace redlock::cli
