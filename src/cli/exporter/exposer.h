// The path /metrics.
#pragma once

#include <prometheus/metric_family.h>

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "cli/health/http_server.h"

namespace redlock::cli {

// Like HttpServer::start().
expected<std::unique_ptr<HttpServer>, std::string> expose(
    ListenAddress& address, std::string_view option,
    std::function<std::vector<::prometheus::MetricFamily>()> collect);

}  // namespace redlock::cli
