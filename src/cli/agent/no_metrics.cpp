// `redlock agent --metrics` in a build without prometheus-cpp.
#include "cli/agent/metrics.h"

namespace redlock::cli {

expected<std::unique_ptr<HttpServer>, std::string> serve_metrics(ListenAddress& /*address*/,
                                                                 const agent::Statistics& /*statistics*/) {
  return unexpected<std::string>(
      "--metrics: not included in this build; install prometheus-cpp-dev and rebuild redlock");
}

}  // namespace redlock::cli
