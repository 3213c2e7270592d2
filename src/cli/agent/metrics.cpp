#include "cli/agent/metrics.h"

#include <prometheus/collectable.h>
#include <prometheus/metric_family.h>

#include <limits>
#include <utility>
#include <vector>

#include "cli/exporter/exposer.h"

namespace redlock::cli {
namespace {

class AgentMetrics final : public ::prometheus::Collectable {
 public:
  explicit AgentMetrics(const agent::Statistics& statistics) : statistics_(statistics) {}

  [[nodiscard]] std::vector<::prometheus::MetricFamily> Collect() const override {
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
    gauge("clients", "Connections of clients.", statistics_.clients);
    gauge("long_locks", "Locks longer than max_ttl that this agent wrote last and still looks after.",
          statistics_.long_locks);
    gauge("leases", "Locks of REDLOCK.ACQUIRE that this agent extends.", statistics_.leases);
    gauge("buffered_bytes", "Memory for commands and answers of clients.", statistics_.buffered);
    add("locks_lost_total", "Long locks and leases that this agent could not keep.", Type::Counter)
        .emplace_back()
        .counter.value = static_cast<double>(statistics_.lost);
    auto& commands = add("commands_total", "Commands of clients, by their answer.", Type::Counter);
    for (std::size_t i = 0; i < statistics_.commands.size(); ++i) {
      commands.emplace_back().label = {{"outcome", std::string(agent::Statistics::kOutcomes.at(i))}};
      commands.back().counter.value = static_cast<double>(statistics_.commands.at(i));
    }
    add("command_duration_seconds", "How long commands on locks took.", Type::Histogram)
        .emplace_back()
        .histogram = latencies();
    return families;
  }

 private:
  [[nodiscard]] ::prometheus::ClientMetric::Histogram latencies() const {
    constexpr double kMicro = 1e6;
    const auto& limits = agent::Statistics::kLimits;
    ::prometheus::ClientMetric::Histogram histogram;
    for (std::size_t i = 0; i < statistics_.latencies.size(); ++i) {
      histogram.sample_count += statistics_.latencies.at(i);
      histogram.bucket.push_back({histogram.sample_count, i < limits.size()
                                                              ? static_cast<double>(limits.at(i)) / kMicro
                                                              : std::numeric_limits<double>::infinity()});
    }
    histogram.sample_sum = static_cast<double>(statistics_.latency_sum) / kMicro;
    return histogram;
  }

  const agent::Statistics& statistics_;
};

}  // namespace

expected<std::shared_ptr<void>, std::string> serve_metrics(ListenAddress& address,
                                                           const agent::Statistics& statistics) {
  return expose(address, "--metrics", std::make_shared<AgentMetrics>(statistics));
}

}  // namespace redlock::cli
