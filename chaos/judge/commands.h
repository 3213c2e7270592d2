// Reads what clients of `redlock agent` sent and were told, for the model of one Redis. chaos/events.md
// describes the files.
#pragma once

#include <string>
#include <vector>

#include "redlock/result.h"
#include "tests/support/verify/one_redis.h"

namespace redlock::chaos {

// Reads every file in the directory. A series without agents has no such directory, and so no commands. The
// error is one line with file name and line number.
expected<std::vector<verify::Command>, std::string> read_commands(const std::string& directory);

}  // namespace redlock::chaos
