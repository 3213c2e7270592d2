// `redlock exporter` in a build without prometheus-cpp.
#include "cli/exporter/exporter.h"

namespace redlock::cli {

int serve_exporter(const ClientOptions&, const ExporterArguments&, Signals&, Output& output) {
  return output.fail(
      internal("exporter: not included in this build; install prometheus-cpp-dev and rebuild redlock"));
}

}  // namespace redlock::cli
