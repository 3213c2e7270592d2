// Reads the URLs of databases: postgresql://, mariadb:// and sqlite:. redlock/node_url.h describes them.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "lock/config/text/url_parts.h"
#include "redlock/node_url.h"

namespace redlock::options {

// Returns the database with whose scheme the text begins, if there is one.
std::optional<NodeUrl::Transport> database_of(std::string_view text);

// Reads a URL for which database_of() returns something.
Fault parse_database_url(std::string_view text, NodeUrl& url);

// Reports a URL such as sqlite:///app.db whose file does not exist and which probably means a relative path, unless the
// absolute path works just as well.
Fault ambiguous_file(std::string_view text, const NodeUrl& url);

// Returns NodeUrl::label() for a database: its name in messages, without user and password.
std::string database_label(const NodeUrl& url);

}  // namespace redlock::options
