// Decides whether a TCP port of the agent may be open without a client password. Every local user can connect
// to loopback, so the agent must not give them an access to the locks that they would otherwise lack.
#pragma once

#include <optional>
#include <string>

#include "cli/system/listen.h"
#include "redlock/options.h"

namespace redlock::cli {

// Returns an error of one line if `port` needs a client password. It contains no user name or password.
// `also` is the URL of --also, or empty. With `is_dev`, the agent does not use the nodes of `client`.
std::optional<std::string> open_port_error(const ListenAddress& port, const ClientOptions& client,
                                           const std::string& also, bool is_dev);

}  // namespace redlock::cli
