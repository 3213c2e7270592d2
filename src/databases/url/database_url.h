// Reads the URLs of databases: postgresql://, mariadb:// and sqlite:. redlock/node_url.h describes them.
#pragma once

#include <string_view>

#include "lock/config/text/url_parts.h"
#include "redlock/node_url.h"

namespace redlock::options {

// Returns the URL of the file at an absolute path, for pasting into a shell. It keeps the valid parameters of
// `typed`; the others may contain a password.
std::string quoted_file_url(std::string_view path, std::string_view typed);

// Whether the text begins with the scheme of a supported database.
bool has_database_scheme(std::string_view text);

// Reads a URL for which has_database_scheme() is true.
ParseError parse_database_url(std::string_view text, NodeUrl& url);

// SQLAlchemy reads a path after exactly three slashes as relative, and most other libraries as absolute.
bool has_three_slashes(std::string_view text);

}  // namespace redlock::options
