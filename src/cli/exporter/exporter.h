// The service that `redlock exporter` starts. A build without prometheus-cpp has left_out.cpp instead.
#pragma once

#include <optional>

#include "cli/output/output.h"
#include "cli/system/listen.h"
#include "cli/system/signals.h"

namespace redlock::cli {

struct ExporterArguments {
  ListenAddress listen;
  std::optional<ListenAddress> health{};
};

int serve_exporter(const ClientOptions& client, const ExporterArguments& arguments, Signals& signals,
                   Output& output);

}  // namespace redlock::cli
