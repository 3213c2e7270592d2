// `redlock exporter` of a program that was built without prometheus-cpp.
#include "cli/output/commands.h"

namespace redlock::cli {

int exporter(const ClientOptions&, const ExporterArguments&, Signals&, Output& output) {
  return output.fail(
      internal("exporter: not included in this build; install prometheus-cpp-dev and rebuild redlock"));
}

}  // namespace redlock::cli
