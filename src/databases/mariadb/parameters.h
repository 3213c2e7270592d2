// What a node's URL and the TLS options mean for a connection to MariaDB.
#pragma once

#include <string>

#include "redlock/node_url.h"
#include "redlock/options.h"

namespace redlock::mariadb {

struct Parameters {
  std::string host;       // empty: the server's Unix socket
  std::string socket;     // its path; empty: the default of the client library
  bool with_tls = false;  // use TLS if the server offers it
  bool needs_tls = false;
  TlsOptions tls;
};

Parameters parameters_of(const NodeUrl& url, const TlsOptions& tls);

}  // namespace redlock::mariadb
