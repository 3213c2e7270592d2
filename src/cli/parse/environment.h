// Checks the environment variables that begin with REDLOCK_, and warns about those that have no effect.
#pragma once

#include <string>
#include <vector>

#include "cli/settings/parsed_options.h"
#include "cli/settings/settings.h"

namespace redlock::cli {

// Returns a warning for each variable that has no effect. It names the variable that the user probably meant,
// or the option to use instead.
std::vector<std::string> unknown_variables();

// Finds the variables that have a bad value and that version 0.1.0 ignores. Makes `settings` ignore them,
// too, and returns a warning for each.
std::vector<std::string> ignore_bad_variables(Settings& settings, const CommandLine& line);

}  // namespace redlock::cli
