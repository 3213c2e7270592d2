// Checks the environment variables that begin with REDLOCK_, so that none is silently without effect.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "lock/settings/settings.h"

namespace redlock::settings {

// Returns a warning for each variable that means nothing to `command` of the program with these options. It
// names the variable that the user probably meant, or the option to use instead. Throws UsageError if that
// may be a TLS setting.
std::vector<std::string> unknown_variables(std::span<const Option> table = kSettings,
                                           std::string_view command = {});

// Throws UsageError for a variable that is named after an option which the environment cannot set, such as
// REDLOCK_PREFIX, unless the option has that value anyway.
void reject_ignored_variables(const Sources& settings, std::span<const Option> table = kSettings,
                              std::string_view command = {});

}  // namespace redlock::settings
