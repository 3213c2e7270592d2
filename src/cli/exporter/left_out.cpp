// `redlock exporter` of a program that was built without prometheus-cpp.
#include "cli/output/commands.h"

namespace redlock::cli {

int exporter(const ClientOptions&, const ExporterArguments&, Signals&, Output& output) {
  return output.fail(internal(
      "exporter: this program was built without it; install prometheus-cpp-dev, and build redlock again"));
}

}  // namespace redlock::cli
