// Reads lists of nodes: --nodes, REDLOCK_NODES, and `nodes` in a configuration file.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "redlock/result.h"

namespace redlock::settings {

// Returns the URLs in `text`; each one is valid. Besides the lists that the library's split_node_urls()
// reads, it accepts host or host:port for redis://host:port. An empty entry is an error. An error is one line
// that starts with `where`, the source of the value. It quotes no part of `text`, which may contain
// passwords.
expected<std::vector<std::string>, std::string> parse_nodes(std::string_view where, std::string_view text);
// Returns the list without its passwords. Connection strings of Redis become URLs: else all that follows
// their first password would be hidden.
std::string shown_nodes(std::string_view text);
// Returns the valid URL `node` with this user and without a password. The error is one line.
expected<std::string, std::string> with_user(const std::string& node, std::string_view user);
// The name of a node in messages, without a password. `node` is a valid URL, or an address without redis://.
std::string label_of(const std::string& node);

}  // namespace redlock::settings
