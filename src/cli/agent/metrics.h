// `redlock agent --metrics`: serves the agent's statistics to Prometheus.
#pragma once

#include <memory>
#include <string>

#include "agent/server/base/statistics.h"
#include "cli/health/http_server.h"
#include "redlock/result.h"

namespace redlock::cli {

// Serves from a thread of its own as long as the result exists. Sets the port of `address` if it was 0.
expected<std::unique_ptr<HttpServer>, std::string> serve_metrics(ListenAddress& address,
                                                                 const agent::Statistics& statistics);

}  // namespace redlock::cli
