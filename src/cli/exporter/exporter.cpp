#include "cli/exporter/exporter.h"

#include <fmt/format.h>
#include <poll.h>
#include <prometheus/metric_family.h>

#include <chrono>
#include <condition_variable>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "cli/exporter/exposer.h"
#include "cli/exporter/survey.h"
#include "cli/health/latest.h"
#include "cli/health/majority.h"
#include "redlock/guard_admin.h"

namespace redlock::cli {

namespace {

using ::prometheus::ClientMetric;
using ::prometheus::MetricFamily;
using Labels = std::vector<ClientMetric::Label>;

class Gauge {
 public:
  Gauge(std::vector<MetricFamily>& families, const char* name, const char* help) : families_(families) {
    family_.name = name;
    family_.help = help;
    family_.type = ::prometheus::MetricType::Gauge;
  }
  Gauge(const Gauge&) = delete;
  Gauge& operator=(const Gauge&) = delete;
  ~Gauge() {
    if (!family_.metric.empty()) families_.push_back(std::move(family_));
  }

  void set(double value, Labels labels = {}) {
    ClientMetric metric;
    metric.label = std::move(labels);
    metric.gauge.value = value;
    family_.metric.push_back(std::move(metric));
  }
  template <class Rep, class Period>
  void set(std::chrono::duration<Rep, Period> time, Labels labels = {}) {
    set(std::chrono::duration<double>(time).count(), std::move(labels));
  }

 private:
  std::vector<MetricFamily>& families_;
  MetricFamily family_;
};

void add_nodes(const admin::Status& status, std::vector<MetricFamily>& families) {
  Gauge(families, "redlock_deployment_ready", "1 if clients can acquire locks.").set(status.ready ? 1 : 0);
  Gauge(families, "redlock_deployment_nodes_voting", "Nodes whose votes count.").set(status.voting);
  Gauge(families, "redlock_deployment_quorum", "Number of votes required to grant a lock.")
      .set(status.quorum);
  Gauge states(families, "redlock_deployment_node_state",
               "1 if the node is in the state named by the 'state' label.");
  Gauge round_trips(families, "redlock_deployment_node_round_trip_seconds", "Round-trip time to the node.");
  Gauge offsets(families, "redlock_deployment_node_clock_offset_seconds",
                "Offset of the node's clock from the exporter's clock.");
  for (const admin::NodeStatus& node : status.nodes) {
    for (auto state = admin::GuardState::ready; state <= admin::GuardState::not_listed;
         state = static_cast<admin::GuardState>(static_cast<int>(state) + 1))
      states.set(node.state == state ? 1 : 0,
                 {{"node", node.node}, {"state", std::string(to_string(state))}});
    if (node.round_trip) round_trips.set(*node.round_trip, {{"node", node.node}});
    if (node.clock_offset) offsets.set(*node.clock_offset, {{"node", node.node}});
  }
}

void add_certificates(const admin::StatusWithMasters& found, std::vector<MetricFamily>& families) {
  Gauge expiries(families, "redlock_node_certificate_expiry_timestamp_seconds",
                 "Earliest expiry time in the node's TLS certificate chain, as a Unix timestamp.");
  for (std::size_t i = 0; i < found.certificate_expiries.size(); ++i)
    if (const auto expiry = found.certificate_expiries[i])
      expiries.set(expiry->time_since_epoch(), {{"node", found.status.nodes[i].node}});
}

void add_memory(const admin::FullStatus& found, std::vector<MetricFamily>& families) {
  Gauge ratios(families, "redlock_deployment_node_memory_usage_ratio",
               "Share of the node's maxmemory that is in use.");
  for (std::size_t i = 0; i < found.memory_usage.size(); ++i)
    if (const auto usage = found.memory_usage[i]) ratios.set(*usage, {{"node", found.status.nodes[i].node}});
}

void add_kinds(const std::map<std::string, KindSurvey>& kinds, std::vector<MetricFamily>& families) {
  Gauge held(families, "redlock_deployment_locks_held", "Locks currently held.");
  Gauge waiting(families, "redlock_deployment_clients_waiting", "Clients waiting for a lock.");
  Gauge oldest(families, "redlock_deployment_oldest_lock_seconds", "Age of the oldest held lock.");
  Gauge faults(families, "redlock_deployment_lock_faults",
               "Number of locks that have a problem, such as a key that never expires.");
  for (const auto& [name, kind] : kinds) {
    const Labels labels{{"kind", name}};
    held.set(static_cast<double>(kind.held), labels);
    waiting.set(static_cast<double>(kind.waiting), labels);
    oldest.set(kind.oldest, labels);
    faults.set(static_cast<double>(kind.faults), labels);
  }
}

// docs/operate/monitoring/README.md explains the metrics. There is no prometheus::Registry: each scrape makes
// all metrics anew, so nodes that are gone leave nothing behind.
std::vector<MetricFamily> deployment_metrics(const Survey& survey) {
  std::vector<MetricFamily> families;
  if (survey.status) {
    add_nodes(survey.status->status, families);
    add_certificates(*survey.status, families);
    add_memory(*survey.status, families);
  }
  if (survey.long_locks.complete || survey.long_locks.count > 0)
    Gauge(families, "redlock_deployment_long_locks", "Stored locks that outlast the quarantine.")
        .set(static_cast<double>(survey.long_locks.count));
  add_kinds(survey.kinds, families);
  Gauge(families, "redlock_deployment_scan_complete", "1 if the last scan found every lock.")
      .set(survey.complete ? 1 : 0);
  Gauge(families, "redlock_deployment_scan_seconds", "Duration of the last lock scan.").set(survey.took);
  if (survey.counted)
    Gauge(families, "redlock_deployment_scan_age_seconds", "Time since the last lock scan finished.")
        .set(std::chrono::duration<double>(std::chrono::steady_clock::now() - *survey.counted));
  return families;
}

// Finds what --health answers. The exporter only reads, so it has no guard to ask. Instead this gets the
// status of the nodes at a fixed pace, however often health is asked for.
void monitor_nodes(ClientOptions client, LatestHealth& latest, const std::stop_token& stop) {
  constexpr std::chrono::seconds kBetweenRounds{2};
  client.log = nullptr;  // the surveys log the errors of nodes
  std::mutex mutex;
  std::unique_lock lock(mutex);
  while (!stop.stop_requested()) {
    const auto status = admin::status(client, {.count_locks = false});
    latest.set(status ? majority_health(status->voting, status->nodes.size())
                      : Health{false, status.error().message()});
    std::condition_variable_any().wait_for(lock, stop, kBetweenRounds, [] { return false; });
  }
}

}  // namespace

int serve_exporter(const ClientOptions& client, const ExporterArguments& arguments, Signals& signals,
                   Output& output) {
  ListenAddress address = arguments.listen;
  Surveyor surveyor(client, [&output](const std::string& line) { output.note(line); });
  // Concurrent scrapes wait for the same survey, so answering them one by one adds no delay.
  const auto server =
      expose(address, "--listen", [&surveyor] { return deployment_metrics(surveyor.latest()); });
  if (!server) return output.fail(internal(server.error()));
  LatestHealth latest(max_round_time(client));
  std::jthread monitor;  // its destructor waits for a silent node
  std::unique_ptr<HttpServer> health;
  if (arguments.health) {
    monitor = std::jthread([&](const std::stop_token& stop) { monitor_nodes(client, latest, stop); });
    auto started = serve_health(*arguments.health, latest.checks(), output);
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
  return service_exit_code(signals, *signal);
}

}  // namespace redlock::cli
