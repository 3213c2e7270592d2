// What the parameters in the URL of a database mean. Each client library has its own names for them, such as
// ssl-mode, sslMode and SslMode. An unknown parameter or value is an error.
#pragma once

#include <chrono>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "redlock/node_url.h"
#include "redlock/result.h"

namespace redlock::options {

// The entry of NodeUrl::parameters that lists the hosts after the first one.
inline constexpr std::string_view kFurtherHosts = "further_hosts";

struct DatabaseParameters {
  // The names are those of libpq, plus `search_path`, or those of the client `mariadb`.
  std::vector<std::pair<std::string, std::string>> for_driver;
  std::vector<NodeUrl::Endpoint> further_hosts;
  std::chrono::milliseconds connect_timeout{0};
  bool chooses_tls = false;  // the URL says whether to use TLS
  bool needs_tls = false;
};

// The error is one line without the value of any parameter.
expected<DatabaseParameters, std::string> read_parameters(const NodeUrl& url);

// Returns DatabaseParameters::needs_tls, but ignores parameters that are not understood.
bool needs_tls(const NodeUrl& url);

// Whether a parameter of this name chooses among several hosts.
bool chooses_host(std::string_view name);

}  // namespace redlock::options
