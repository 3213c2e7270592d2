// The name that a server's certificate must have, which is also sent as SNI.
#pragma once

#include <string>

#include "redlock/options.h"

namespace redlock::options {

// Neither contains the final dot of an absolute DNS name (RFC 6066, section 3). A lone dot stays, because an
// empty name would disable the check.
inline std::string tls_name(const TlsOptions& tls, const std::string& host) {
  const std::string& name = tls.server_name.empty() ? host : tls.server_name;
  return name.substr(0, name.size() - (name.size() > 1 && name.ends_with('.') ? 1 : 0));
}

}  // namespace redlock::options
