// Gives a handshake its credentials: those of the URL, or else those of the provider or the password file.
#pragma once

#include <string>

#include "lock/net/discovery/handshake.h"
#include "lock/net/link/host_context.h"
#include "lock/net/link/node_credentials.h"
#include "redlock/node_url.h"
#include "redlock/result.h"

namespace redlock::net {

// Starts a new handshake and returns the bytes to send. Reads the password file each time, since its content
// may change. The error says why the file could not be read. `provided` is null if there is no provider.
expected<std::string, std::string> begin_login(const HostContext& shared, const NodeUrl& url,
                                               const Credentials* provided, Handshake& handshake);

}  // namespace redlock::net
