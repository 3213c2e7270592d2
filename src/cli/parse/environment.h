// Checks the environment variables that begin with REDLOCK_, and warns about those that have no effect.
#pragma once

#include <string>
#include <vector>

namespace redlock::cli {

// Returns a warning for each variable that has no effect. It names the variable that the user probably meant,
// or the option to use instead.
std::vector<std::string> unknown_variables();

}  // namespace redlock::cli
