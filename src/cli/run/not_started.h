// Explains why a command could not be started, and what to write instead.
#pragma once

#include <optional>
#include <string>

#include "cli/output/output.h"

namespace redlock::cli {

// `error` is the errno of exec(). `command` is the first argument after "--".
Failure not_started(const std::string& command, int error);

// Explains why a command that was started ended with exit code 127. The cause may be a script with Windows
// line ends: `env` in its first line then cannot find the interpreter. Returns nothing for any other cause.
std::optional<std::string> why_not_found(const std::string& command);

}  // namespace redlock::cli
