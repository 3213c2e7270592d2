// Combines what the observers of one registry report.
#include "prometheus/prometheus.h"

#include <algorithm>
#include <chrono>
#include <stdexcept>
#include <utility>

#include "redlock/name.h"

namespace redlock::prometheus {
namespace {

using ::prometheus::Registry;

constexpr std::string_view kOther = "other";

Family<Counter>& counter(Registry& registry, const char* name, const char* help) {
  return ::prometheus::BuildCounter().Name(name).Help(help).Register(registry);
}

Family<Gauge>& gauge(Registry& registry, const char* name, const char* help) {
  return ::prometheus::BuildGauge().Name(name).Help(help).Register(registry);
}

Family<Histogram>& histogram(Registry& registry, const char* name, const char* help) {
  return ::prometheus::BuildHistogram().Name(name).Help(help).Register(registry);
}

// prometheus-cpp expects the bounds of the buckets in ascending order, without duplicates.
void put_in_order(std::vector<double>& buckets) {
  std::sort(buckets.begin(), buckets.end());
  buckets.erase(std::unique(buckets.begin(), buckets.end()), buckets.end());
}

Options checked(Options options) {
  for (const char* taken : {"kind", "outcome", "node", "le"})
    if (options.labels.contains(taken))
      throw std::invalid_argument("redlock::prometheus::Options::labels: the label '" + std::string(taken) +
                                  "' is reserved");
  put_in_order(options.wait_buckets);
  put_in_order(options.hold_buckets);
  put_in_order(options.validity_buckets);
  return options;
}

// A call on the wrong thread is a mistake in the program, as invalid options are.
std::string_view outcome(ErrorCode code) {
  return to_string(code == ErrorCode::wrong_thread ? ErrorCode::invalid : code);
}

}  // namespace

std::shared_ptr<SharedMetrics> SharedMetrics::find(std::shared_ptr<Registry> registry,
                                                   const Options& options) {
  static std::mutex mutex;
  static std::map<std::pair<const Registry*, Labels>, std::weak_ptr<SharedMetrics>> all;
  const std::lock_guard lock(mutex);
  std::erase_if(all, [](const auto& entry) { return entry.second.expired(); });
  const std::pair key(std::as_const(registry).get(), options.labels);
  if (const auto found = all.find(key); found != all.end())
    if (auto metrics = found->second.lock()) return metrics;
  auto metrics = std::make_shared<SharedMetrics>(std::move(registry), options);
  all.insert_or_assign(key, metrics);
  return metrics;
}

// The registry allows only one family of each name. So the labels of the options are added to each metric,
// and not to the family.
SharedMetrics::SharedMetrics(std::shared_ptr<Registry> registry, const Options& options)
    : registry_(std::move(registry)),
      options_(checked(options)),
      acquisitions_(counter(*registry_, "redlock_acquisitions_total", "Lock acquisition calls, by outcome.")),
      waits_(histogram(*registry_, "redlock_wait_seconds", "Time spent waiting to acquire a lock.")),
      holds_(histogram(*registry_, "redlock_hold_seconds",
                       "How long a lock was held before it was released, detached or lost.")),
      validities_(histogram(*registry_, "redlock_validity_left_seconds",
                            "Remaining validity of a lease when it was released.")),
      losses_(
          counter(*registry_, "redlock_leases_lost_total", "Leases lost before their holder released them.")),
      extensions_(counter(*registry_, "redlock_extensions_total", "Lease extensions, by outcome.")),
      connected_(gauge(*registry_, "redlock_node_connected",
                       "1 if the client is connected to the node, 0 otherwise.")),
      votes_(gauge(*registry_, "redlock_node_votes", "1 if the node's votes are counted, 0 otherwise.")),
      round_trips_(gauge(*registry_, "redlock_node_round_trip_seconds",
                         "Round-trip time of the latest data-loss check on the node.")),
      connects_(counter(*registry_, "redlock_node_connects_total", "Connections established to the node.")),
      voting_(gauge(*registry_, "redlock_nodes_voting", "Nodes whose votes count.")),
      quorum_(gauge(*registry_, "redlock_quorum", "Number of votes required to grant a lock.")),
      extended(add(extensions_, {{"outcome", "extended"}})),
      not_extended(add(extensions_, {{"outcome", "failed"}})),
      extension(add(histogram(*registry_, "redlock_extension_seconds", "Duration of successful extensions."),
                    {}, options_.wait_buckets)),
      locks_held(add(gauge(*registry_, "redlock_locks_held", "Locks currently held by this process."), {})),
      calls_waiting(
          add(gauge(*registry_, "redlock_calls_waiting", "Lock acquisition calls in progress."), {})),
      dropped(add(counter(*registry_, "redlock_observer_dropped_events_total",
                          "Events dropped because the observer was too slow."),
                  {})) {}

template <class Metric, class... Arguments>
Metric& SharedMetrics::add(Family<Metric>& family, Labels labels, const Arguments&... arguments) const {
  labels.insert(options_.labels.begin(), options_.labels.end());
  return family.Add(labels, arguments...);
}

KindMetrics SharedMetrics::make_kind(const std::string& name) const {
  const Labels labels{{"kind", name}};
  const auto count = [&](std::string_view outcome) -> Counter& {
    return add(acquisitions_, {{"kind", name}, {"outcome", std::string(outcome)}});
  };
  KindMetrics kind{count("acquired"),
                   {},
                   add(losses_, labels),
                   add(waits_, labels, options_.wait_buckets),
                   add(holds_, labels, options_.hold_buckets),
                   add(validities_, labels, options_.validity_buckets)};
  for (std::size_t code = 0; code < kind.refused.size(); ++code)
    kind.refused[code] = &count(outcome(static_cast<ErrorCode>(code)));
  return kind;
}

const KindMetrics& SharedMetrics::kind(std::string_view name, std::size_t max_kinds) {
  const std::lock_guard lock(mutex_);
  if (const auto found = kinds_.find(name); found != kinds_.end()) return found->second;
  const bool full = kinds_.size() - kinds_.count(kOther) >= max_kinds;
  const std::string label(full || name.empty() ? kOther : name);
  if (const auto found = kinds_.find(label); found != kinds_.end()) return found->second;
  return kinds_.emplace(label, make_kind(label)).first->second;
}

void SharedMetrics::show(const Observer* observer, const NodeEvent& event) {
  const std::lock_guard lock(mutex_);
  Client& client = clients_[observer];
  client.voting = event.voting;
  client.quorum = event.quorum;
  NodeEvent& latest = client.nodes[event.node];
  const std::uint64_t counted = std::min(latest.connects, event.connects);
  add(connects_, {{"node", event.node}}).Increment(static_cast<double>(event.connects - counted));
  latest = event;
  if (event.round_trip)
    add(round_trips_, {{"node", event.node}}).Set(std::chrono::duration<double>(*event.round_trip).count());
  show_node(event.node);
  show_quorum();
}

void SharedMetrics::remove(const Observer* observer) {
  const std::lock_guard lock(mutex_);
  const auto client = clients_.extract(observer);
  if (client.empty()) return;
  for (const auto& [node, event] : client.mapped().nodes) show_node(node);
  show_quorum();
}

void SharedMetrics::show_node(const std::string& node) {
  bool used = false;
  bool connected = true;
  bool votes = true;
  for (const auto& [observer, client] : clients_) {
    const auto event = client.nodes.find(node);
    if (event == client.nodes.end()) continue;
    used = true;
    connected = connected && event->second.connected;
    votes = votes && event->second.votes;
  }
  const Labels labels{{"node", node}};
  add(connected_, labels).Set(connected ? 1 : 0);
  add(votes_, labels).Set(votes ? 1 : 0);
  if (used) return;
  // Without a client, 0 would look like a node that is down.
  for (Family<Gauge>* family : {&connected_, &votes_, &round_trips_}) family->Remove(&add(*family, labels));
}

void SharedMetrics::show_quorum() {
  const auto spare = [](const auto& entry) { return entry.second.voting - entry.second.quorum; };
  const auto worst = std::min_element(clients_.begin(), clients_.end(),
                                      [&](const auto& a, const auto& b) { return spare(a) < spare(b); });
  if (worst == clients_.end()) {
    voting_.Remove(&add(voting_, {}));
    quorum_.Remove(&add(quorum_, {}));
  } else {
    add(voting_, {}).Set(worst->second.voting);
    add(quorum_, {}).Set(worst->second.quorum);
  }
}

}  // namespace redlock::prometheus
