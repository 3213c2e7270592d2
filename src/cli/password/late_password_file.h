// An unreadable REDLOCK_PASSWORD_FILE is ignored (Option::bad_variable_warns). But a service may start before its
// secrets are in place, so it ignores the file only until it can be read.
#pragma once

#include "redlock/options.h"

namespace redlock::cli {

// Does nothing if `client` already has a source of passwords, or if the variable is not set.
void watch_late_password_file(ClientOptions& client);

}  // namespace redlock::cli
