// What to do about nodes that are marked for other deployment settings than ours.
#pragma once

#include <optional>
#include <string>

#include "redlock/guard_admin.h"

namespace redlock::cli {

// If a majority of the nodes has our settings and others do not: returns the command that heals those.
std::optional<std::string> command_to_heal(const admin::Status& status);

}  // namespace redlock::cli
