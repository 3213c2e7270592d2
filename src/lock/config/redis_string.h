// Reads the connection strings of the .NET library StackExchange.Redis, such as
// host:6379,password=x,ssl=true. One string is one node: a server, or with serviceName the master that some
// Sentinels name.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "lock/config/text/url_parts.h"
#include "redlock/node_url.h"
#include "redlock/result.h"

namespace redlock::options {

// The advice for a list in which the end of a connection string is unclear.
inline constexpr std::string_view kSeveralStrings =
    "in a list of nodes, put each connection string in quotes or on a line of its own";

// Whether the text has the form of such a string: a host, and after some comma a key with '='. Hosts alone
// are no connection string, since host1,host2 is a list of two nodes.
bool is_redis_string(std::string_view text);

// Rewrites a string with semicolons, such as server=host:6379;password=x;db=3 or host:6379;password=x, into
// the form above. Returns nothing for any other text, including one that may describe a SQL database.
std::optional<std::string> with_commas(std::string_view text);

// Whether the text begins with a key and '='.
bool begins_with_key(std::string_view text);

// Reads a text for which is_redis_string() is true. The error quotes no value.
ParseError parse_redis_string(std::string_view text, NodeUrl& url);

// Returns the URL that means the same.
expected<std::string, std::string> url_of_redis_string(std::string_view text);

}  // namespace redlock::options
