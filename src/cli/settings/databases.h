// Helpers for nodes that are databases: relative SQLite paths and missing drivers.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "redlock/node_url.h"

namespace redlock::cli {

// `nodes` is the value of that setting in the configuration file `config`. If it is a relative SQLite file,
// the path is made absolute: it starts at the directory of the configuration file, like all other paths
// there. Any other value is returned as it is.
std::string with_absolute_sqlite_path(const std::string& config, std::string_view nodes);

// Loads the client libraries that the nodes need. If one is missing, or the CLI was built without the driver,
// returns one line that says how to add it.
std::optional<std::string> left_out_database(const std::vector<NodeUrl>& nodes);

// Whether the locks end with the process that has them (?lock=session). The URLs are valid.
bool has_session_locks(const std::vector<std::string>& nodes);

}  // namespace redlock::cli
