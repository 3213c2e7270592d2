#include "cli/exporter/exposer.h"

#include <prometheus/text_serializer.h>

#include <utility>

namespace redlock::cli {

expected<std::unique_ptr<HttpServer>, std::string> expose(
    ListenAddress& address, std::string_view option,
    std::function<std::vector<::prometheus::MetricFamily>()> collect) {
  return HttpServer::start(address, option, [collect = std::move(collect)](const http::Request& request) {
    if (request.path != "/metrics")
      return http::Response{request.refusal != 0 ? request.refusal : 404, "send GET /metrics"};
    std::string body = ::prometheus::TextSerializer().Serialize(collect());
    if (body.ends_with('\n')) body.pop_back();
    return http::Response{200, std::move(body)};
  });
}

}  // namespace redlock::cli
