// Security faults (CVEs) in Redis and Valkey that let an attacker take over a server with all its locks. The
// attacker only needs to reach the server's TLS port, or to have the rights of a client that takes locks. The
// table is in known_faults.cpp.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "admin/base/server_version.h"

namespace redlock::admin {

enum class Way : std::uint8_t {
  script,  // by a script; every client that takes locks may run scripts
  tls      // by a connection to the server's TLS port
};

// Returns the names of the faults in this version of the product, the oldest first. `way` selects the faults
// that an attacker can use by a script, or those by the TLS port.
std::vector<std::string_view> known_faults(const Product& product, Way way);

// Returns true if a Linux distribution ships exactly this version. Distributions fix faults without changing
// the version number. So only the package's changelog shows whether a fault is fixed.
bool is_shipped_by_distributions(const Product& product);

}  // namespace redlock::admin
