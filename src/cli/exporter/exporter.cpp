// `redlock exporter`: serves the state of the nodes and locks to Prometheus until a signal ends it.
#include <fmt/format.h>
#include <poll.h>

#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "cli/exporter/deployment_metrics.h"
#include "cli/exporter/exposer.h"
#include "cli/exporter/readiness.h"
#include "cli/exporter/survey.h"
#include "cli/output/commands.h"
#include "cli/take/waiting.h"

namespace redlock::cli {

int exporter(const ClientOptions& client, const ExporterArguments& arguments, Signals& signals,
             Output& output) {
  ListenAddress address = arguments.listen;
  Surveyor surveyor(client, [&output](const std::string& line) { output.note(line); });
  // Concurrent scrapes wait for the same survey, so answering them one by one adds no delay.
  const auto server =
      expose(address, "--listen", [&surveyor] { return deployment_metrics(surveyor.latest()); });
  if (!server) return output.fail(internal(server.error()));
  std::optional<Readiness> readiness;
  std::unique_ptr<HttpServer> health;
  if (arguments.health) {
    auto started = serve_health(*arguments.health, readiness.emplace(client).checks(), output);
    if (!started) return output.fail(started.error());
    health = std::move(*started);
  }
  output.note(fmt::format("metrics are at http://{}/metrics", address.text()));

  std::optional<int> signal;
  while (!signal) {
    pollfd event{signals.descriptor(), POLLIN, 0};
    ::poll(&event, 1, -1);
    signal = end_requested(signals);
  }
  surveyor.stop();  // otherwise the server would wait for scrapes that wait for a silent node
  // A signal is the normal way to stop a service, so exit with 0. After ^C, return 128 + the signal instead, for
  // which main.cpp ends the program by that signal.
  return signals.typed(*signal) ? kSignalBase + *signal : number(Exit::ok);
}

}  // namespace redlock::cli
