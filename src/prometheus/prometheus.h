// Client metrics for Prometheus (redlock/prometheus.h). They plug into the lock as an Observer, and use only
// public names. Start reading at observer.cpp, which counts a client's events. kind.cpp decides which locks
// share a label.
//
// This header has the metrics of all observers that share a registry and have the same labels. An observer
// adds what its client did. What several clients report about one node is combined here.
#pragma once

#include <prometheus/counter.h>
#include <prometheus/family.h>
#include <prometheus/gauge.h>
#include <prometheus/histogram.h>
#include <prometheus/registry.h>

#include <array>
#include <cstddef>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <string_view>
#include <vector>

#include "redlock/error.h"
#include "redlock/prometheus.h"

namespace redlock::prometheus {

using ::prometheus::Counter;
using ::prometheus::Family;
using ::prometheus::Gauge;
using ::prometheus::Histogram;
using ::prometheus::Labels;

// The metrics of one kind of locks. All of them exist as soon as a lock of the kind is requested. If a
// counter appeared with its first event, the function increase() of Prometheus would miss that event.
struct KindMetrics {
  Counter& acquired;
  std::array<Counter*, static_cast<std::size_t>(ErrorCode::wrong_thread) + 1> refused;  // by ErrorCode
  Counter& lost;
  Histogram& wait;
  Histogram& hold;
  Histogram& validity_left;
};

// Threads: any thread may call every function.
class SharedMetrics {
 public:
  // Returns the metrics for the registry and the labels. Creates them if no observer uses them yet. Throws
  // std::invalid_argument.
  static std::shared_ptr<SharedMetrics> find(std::shared_ptr<::prometheus::Registry> registry,
                                             const Options& options);

  SharedMetrics(std::shared_ptr<::prometheus::Registry> registry, const Options& options);

  // Returns the metrics of this kind of locks. Returns those of the kind `other` if there are already
  // `max_kinds` kinds, or if the name is empty.
  const KindMetrics& kind(std::string_view name, std::size_t max_kinds);

  // Shows the state of a node. `client` identifies the observer that reports it.
  void show(const Observer* client, const NodeEvent& event);
  // Forgets what this observer reported. Removes the nodes that no other one reports.
  void remove(const Observer* client);

 private:
  struct Client {
    std::map<std::string, NodeEvent> nodes;  // the latest event of each node
    int voting = 0;
    int quorum = 0;
  };

  template <class Metric, class... Arguments>
  Metric& add(Family<Metric>& family, Labels labels, const Arguments&... arguments) const;
  [[nodiscard]] KindMetrics make_kind(const std::string& name) const;
  void show_node(const std::string& node);
  void show_quorum();

  const std::shared_ptr<::prometheus::Registry> registry_;
  const Options options_;
  Family<Counter>& acquisitions_;
  Family<Histogram>& waits_;
  Family<Histogram>& holds_;
  Family<Histogram>& validities_;
  Family<Counter>& losses_;
  Family<Counter>& extensions_;
  Family<Gauge>& connected_;
  Family<Gauge>& votes_;
  Family<Gauge>& round_trips_;
  Family<Counter>& connects_;
  Family<Gauge>& voting_;
  Family<Gauge>& quorum_;

  std::mutex mutex_;  // protects the members below
  std::map<std::string, KindMetrics, std::less<>> kinds_;
  std::map<const Observer*, Client> clients_;

 public:
  Counter& extended;
  Counter& not_extended;
  Histogram& extension;
  Gauge& locks_held;
  Gauge& calls_waiting;
  Counter& dropped;
};

}  // namespace redlock::prometheus
