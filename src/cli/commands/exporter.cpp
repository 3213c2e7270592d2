// `redlock exporter`: serves the state of the nodes and locks to Prometheus until a signal stops it.
#include "cli/exporter/exporter.h"
#include "cli/parse/command.h"

namespace redlock::cli {

namespace {

Action prepare_exporter(const Input& input) {
  const auto& texts = input.line.texts("listen");
  const std::string listen = texts.empty() ? "127.0.0.1:19637" : texts.back();
  return action(serve_exporter, {or_reject(parse_listen("--listen", listen)), input.address("health")});
}

}  // namespace

extern const Command kExporterCommand{
    .name = "exporter",
    .task = Task::monitoring,
    .summary = "serve Prometheus metrics",
    .description =
        "Serves Prometheus metrics at /metrics until stopped. The metrics cover lock availability, node "
        "states, and the number of held locks and waiters for each lock name pattern. One exporter per "
        "deployment is enough. It queries the nodes when scraped, at most once every few seconds.",
    .prepare = prepare_exporter,
    .service = Service::yes};

}  // namespace redlock::cli
