// Describes the holder of a lock: as text for tables and messages, and as the identity that this program stores on
// the nodes for others to see.
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <vector>

#include "redlock/admin.h"
#include "redlock/options.h"

namespace redlock::cli {

// Returns the identity that `run` shows to others: the name of its command, without arguments, since those may
// contain secrets.
HolderIdentity identity_of_command(const std::vector<std::string>& command);
// Returns the identity for a lock that outlives this process: that of the script or shell that started it.
HolderIdentity identity_of_parent();

// Returns "report.sh on app7, pid 4711".
std::string holder_text(const admin::HolderInfo& info);
// Returns who holds the lock and since when, if its holder has told the nodes.
std::optional<std::string> who_holds(const admin::Inspection& lock);
// Returns how long the lock has been held, by this machine's clock; never negative.
std::chrono::milliseconds age(const admin::HolderInfo& info,
                              std::chrono::system_clock::time_point now = std::chrono::system_clock::now());

}  // namespace redlock::cli
