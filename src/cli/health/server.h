// The paths of --health.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "cli/health/http_server.h"
#include "cli/output/output.h"

namespace redlock::cli {

struct Health {
  bool good = false;
  std::string line;
};

// What each path answers. The server's thread calls these, so they must neither block nor ask the nodes.
struct HealthChecks {
  std::function<Health()> ready;
  std::function<Health()> alive = [] { return Health{true, "alive"}; };
  std::function<Health()> leader{};  // empty: there is no such path
};

// Listens, and prints where. What `checks` refer to must outlive the server.
expected<std::unique_ptr<HttpServer>, Failure> serve_health(ListenAddress address, HealthChecks checks,
                                                            const Output& output);

}  // namespace redlock::cli
