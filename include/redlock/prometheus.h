// Counts the locks of a program for Prometheus, with the library prometheus-cpp. Link the CMake target
// redlock::prometheus. docs/operate/monitoring/README.md lists the metrics.
//
//   auto registry = std::make_shared<::prometheus::Registry>();
//   auto manager = redlock::LockManager::create(
//       {.nodes = nodes, .observer = redlock::prometheus::make_observer(registry)});
//
// Behind `using namespace redlock`, the name `prometheus` is ambiguous: write `::prometheus` for the library.
#pragma once

#include <cstddef>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "redlock/export.h"
#include "redlock/observer.h"

namespace prometheus {
class Registry;
}

namespace redlock::prometheus {

// Returns the kind of a lock, which is its name without the parts that differ from lock to lock. These are
// numbers, and ids such as UUIDs. A name without such a part loses its last part behind a colon.
//
//   order:stock:4711   order:stock        nightly-report   nightly-report
//   user:17:cart       user:*:cart        user:anna        user
//
// With a `*` behind it, the kind is a pattern for admin::find_locks() that fits all its locks. The result is
// empty if the name is only a number or an id.
[[nodiscard]] REDLOCK_API std::string kind_of(std::string_view name);

struct Options {
  // Returns the label `kind` for the name of a lock. It must not throw. An empty text becomes `other`.
  std::function<std::string(std::string_view name)> kind = kind_of;
  // Each kind costs about 40 time series. Locks of further kinds count as `other`.
  std::size_t max_kinds = 100;

  // The upper limits of the buckets of each histogram, in seconds.
  std::vector<double> wait_buckets{0.001, 0.005, 0.02, 0.1, 0.5, 2, 10, 60};  // also for extensions
  std::vector<double> hold_buckets{0.001, 0.01, 0.1, 1, 10, 60, 600, 3600};
  std::vector<double> validity_buckets{0.1, 0.5, 1, 2, 5, 10, 20, 30};

  std::map<std::string, std::string> labels{};  // added to every metric
};

// Returns an observer for one client. Clients that share a registry need an observer each:
// - Counters and histograms count the locks of all of them. So do redlock_locks_held and
//   redlock_calls_waiting.
// - A node is connected and votes only if it does so for each client that uses it.
// - redlock_nodes_voting and redlock_quorum are those of the client that is closest to losing its quorum.
//
// To tell the clients apart, give each one a label. Among observers with the same labels, the buckets of the
// first one count.
//
// Throws std::invalid_argument if a label is not valid, or if the registry already has another metric of the
// same name.
[[nodiscard]] REDLOCK_API std::shared_ptr<Observer> make_observer(
    std::shared_ptr<::prometheus::Registry> registry, Options options = {});

}  // namespace redlock::prometheus
