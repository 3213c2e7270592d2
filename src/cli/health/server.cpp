#include "cli/health/server.h"

#include <utility>

#include "cli/settings/settings.h"

namespace redlock::cli {
namespace {

http::Response answer_to(const http::Request& request, const HealthChecks& checks) {
  if (request.refusal != 0) return {request.refusal, "this is a health check endpoint; send GET /ready"};
  const std::function<Health()>* const check = request.path == "/ready"    ? &checks.ready
                                               : request.path == "/alive"  ? &checks.alive
                                               : request.path == "/leader" ? &checks.leader
                                                                           : nullptr;
  if (check == nullptr || !*check)
    return {404,
            checks.leader ? "not found; use /alive, /ready or /leader" : "not found; use /alive or /ready"};
  const Health health = (*check)();
  return {health.good ? 200 : 503, mask_passwords(health.line)};
}

}  // namespace

expected<std::unique_ptr<HttpServer>, Failure> serve_health(ListenAddress address, HealthChecks checks,
                                                            const Output& output) {
  auto server = HttpServer::start(
      address, "--health",
      [checks = std::move(checks)](const http::Request& request) { return answer_to(request, checks); });
  if (server) output.note("health is at http://" + address.text() + "/ready");
  return std::move(server).map_error(internal);
}

}  // namespace redlock::cli
