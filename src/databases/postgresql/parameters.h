// Turns a node's URL into the parameters of libpq.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "redlock/node_url.h"
#include "redlock/options.h"

namespace redlock::postgresql {

struct Parameters {
  std::string host;            // a name to look up, an IP address, or the directory of a Unix socket
  bool is_directory = false;   // libpq then needs no address
  std::string certified_name;  // the name that the server's certificate must have
  // libpq would apply tcp_user_timeout to the handshake too, so the default is set after connecting.
  bool limits_retransmissions = false;
  // For PQconnectStartParams(), without `host` and `hostaddr`.
  std::vector<std::pair<std::string, std::string>> others;
};

Parameters parameters_of(const NodeUrl& url, const TlsOptions& tls);
// Returns the URL's search_path, or an empty text. A statement sets it, since poolers refuse it as a
// connection parameter.
std::string search_path_of(const NodeUrl& url);

}  // namespace redlock::postgresql
