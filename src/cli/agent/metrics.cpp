#include "cli/agent/metrics.h"

#include <prometheus/metric_family.h>

#include <limits>
#include <utility>
#include <vector>

#include "cli/exporter/exposer.h"

namespace redlock::cli {
namespace {

::prometheus::ClientMetric::Histogram latencies(const agent::Statistics& statistics) {
  constexpr double kMicro = 1e6;
  const auto& limits = agent::Statistics::kLimits;
  ::prometheus::ClientMetric::Histogram histogram;
  for (std::size_t i = 0; i < statistics.latencies.size(); ++i) {
    histogram.sample_count += statistics.latencies.at(i);
    histogram.bucket.push_back({histogram.sample_count, i < limits.size()
                                                            ? static_cast<double>(limits.at(i)) / kMicro
                                                            : std::numeric_limits<double>::infinity()});
  }
  histogram.sample_sum = static_cast<double>(statistics.latency_sum) / kMicro;
  return histogram;
}

std::vector<::prometheus::MetricFamily> agent_metrics(const agent::Statistics& statistics) {
  using Type = ::prometheus::MetricType;
  std::vector<::prometheus::MetricFamily> families;
  const auto add = [&](const char* name, const char* help,
                       Type type) -> std::vector<::prometheus::ClientMetric>& {
    families.push_back({std::string("redlock_agent_") + name, help, type, {}});
    return families.back().metric;
  };
  const auto gauge = [&](const char* name, const char* help, const agent::Statistics::Count& count) {
    add(name, help, Type::Gauge).emplace_back().gauge.value = static_cast<double>(count);
  };
  gauge("clients", "Open client connections.", statistics.clients);
  gauge("leases", "REDLOCK.ACQUIRE leases that this agent extends.", statistics.leases);
  gauge("buffered_bytes", "Memory used to buffer client commands and replies.", statistics.buffered);
  add("locks_lost_total", "Number of leases lost while this agent was extending them.", Type::Counter)
      .emplace_back()
      .counter.value = static_cast<double>(statistics.lost);
  auto& commands = add("commands_total", "Client commands, by result.", Type::Counter);
  for (std::size_t i = 0; i < statistics.commands.size(); ++i) {
    commands.emplace_back().label = {{"outcome", std::string(agent::Statistics::kOutcomes.at(i))}};
    commands.back().counter.value = static_cast<double>(statistics.commands.at(i));
  }
  add("command_duration_seconds", "Latency of lock commands.", Type::Histogram).emplace_back().histogram =
      latencies(statistics);
  return families;
}

}  // namespace

expected<std::unique_ptr<HttpServer>, std::string> serve_metrics(ListenAddress& address,
                                                                 const agent::Statistics& statistics) {
  return expose(address, "--metrics", [&statistics] { return agent_metrics(statistics); });
}

}  // namespace redlock::cli
