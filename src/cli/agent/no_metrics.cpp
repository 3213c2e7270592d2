// `redlock agent --metrics` of a program that was built without prometheus-cpp.
#include "cli/agent/metrics.h"

namespace redlock::cli {

expected<std::unique_ptr<HttpServer>, std::string> serve_metrics(ListenAddress& /*address*/,
                                                                 const agent::Statistics& /*statistics*/) {
  return unexpected<std::string>(
      "--metrics: this program was built without them; install prometheus-cpp-dev, and build redlock again");
}

}  // namespace redlock::cli
