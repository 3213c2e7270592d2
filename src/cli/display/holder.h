// Describes the holder of a lock, for tables and messages.
#pragma once

#include <chrono>
#include <optional>
#include <string>

#include "redlock/admin.h"

namespace redlock::cli {

// Returns "report.sh on app7, pid 4711".
std::string holder_text(const admin::HolderInfo& info);
// Returns the lock's value if it looks like the name of an owner, such as "web-7:4242", and otherwise an
// empty string. Other values may be secrets or cached responses.
std::string shown_value(const admin::HolderInfo& info);
// Returns who holds the lock and since when, if its holder has told the nodes.
std::optional<std::string> who_holds(const admin::Inspection& lock);
// Returns how long the lock has been held, by this machine's clock; never negative.
std::chrono::milliseconds age(const admin::HolderInfo& info,
                              std::chrono::system_clock::time_point now = std::chrono::system_clock::now());

}  // namespace redlock::cli
