// Helpers for nodes that are databases: missing drivers and session locks.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "redlock/node_url.h"

namespace redlock::cli {

// Loads the client libraries that the nodes need. If one is missing, or the CLI was built without the driver,
// returns one line that says how to add it.
std::optional<std::string> left_out_database(const std::vector<NodeUrl>& nodes);

// Whether the locks end with the process that has them (?lock=session). The URLs are valid.
bool has_session_locks(const std::vector<std::string>& nodes);

}  // namespace redlock::cli
