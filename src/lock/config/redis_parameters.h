// What the parameters of other Redis clients mean, in a URL or in a connection string. Each is honoured,
// refused, or known to have no effect on locks. docs/reference/urls.md lists them.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "lock/config/text/url_parts.h"
#include "redlock/node_url.h"

namespace redlock::options {

struct Parameter {
  std::string_view name;
  std::string_view value;
};

enum class Values { plain, percent_encoded };

// Applies parameters to `url`, which has the transport, TLS and login that the text before them gave it.
// `has_database` says whether that text named a database. The error contains no value.
ParseError take_redis_parameters(const std::vector<Parameter>& parameters, Values values, bool has_database,
                                 NodeUrl& url);

// Reads the end of a URL of any Redis scheme: [/database][?parameters][#insecure]. Call it last.
ParseError parse_redis_query(std::string_view rest, NodeUrl& url);

// Whether a parameter of this name has a password for its value.
bool names_password(std::string_view name);
// Whether some Redis client is known to have a parameter of this name.
bool is_redis_parameter(std::string_view name);
// Whether `text` has such a name between a separator and a '=', as in "5?db=3".
bool contains_parameter(std::string_view text);

// Returns the valid URL or connection string of a Redis node on the network without user, password and client
// certificate. Logins for Sentinels stay: they only help to find the node.
std::string without_login(std::string_view node);

}  // namespace redlock::options
