// Vulnerabilities (CVEs) in Redis and Valkey that let an attacker take over a server with all its locks. The
// attacker only needs to reach the server's TLS port, or to have the permissions of a client that takes
// locks. The table is in vulnerabilities.cpp.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "admin/base/server_version.h"

namespace redlock::admin {

enum class Via : std::uint8_t {
  script,  // by a script; every client that takes locks may run scripts
  tls      // by a connection to the server's TLS port
};

// Returns the names of the vulnerabilities in this version of the product, the oldest first. `via` selects
// the vulnerabilities that an attacker can use by a script, or those by the TLS port.
std::vector<std::string_view> known_vulnerabilities(const Product& product, Via via);

// Returns true if a Linux distribution ships exactly this version. Distributions fix vulnerabilities without
// changing the version number. So only the package's changelog shows whether a vulnerability is fixed.
bool is_shipped_by_distributions(const Product& product);

}  // namespace redlock::admin
