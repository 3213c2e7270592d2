// What the observer counts, for events made by hand.
#include <gtest/gtest.h>
#include <prometheus/registry.h>

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <stdexcept>
#include <string>

#include "events.h"
#include "redlock/prometheus.h"

namespace redlock::prometheus {
namespace {

using Labels = std::map<std::string, std::string>;

class Counting : public testing::Test {
 protected:
  // Returns the metric with exactly these labels; nothing if there is none.
  [[nodiscard]] std::optional<::prometheus::ClientMetric> find(const std::string& name,
                                                               const Labels& labels) const {
    for (const auto& family : registry_->Collect()) {
      if (family.name != name) continue;
      for (const auto& metric : family.metric) {
        Labels found;
        for (const auto& label : metric.label) found[label.name] = label.value;
        if (found == labels) return metric;
      }
    }
    return std::nullopt;
  }
  [[nodiscard]] double count(const std::string& name, const Labels& labels = {}) const {
    const auto metric = find(name, labels);
    return metric ? metric->counter.value : -1;
  }
  [[nodiscard]] double gauge(const std::string& name, const Labels& labels = {}) const {
    const auto metric = find(name, labels);
    return metric ? metric->gauge.value : -1;
  }
  [[nodiscard]] ::prometheus::ClientMetric::Histogram histogram(const std::string& name,
                                                                const Labels& labels = {}) const {
    const auto metric = find(name, labels);
    return metric ? metric->histogram : ::prometheus::ClientMetric::Histogram{};
  }
  [[nodiscard]] std::set<std::string> values(const std::string& name, const std::string& label) const {
    std::set<std::string> found;
    for (const auto& family : registry_->Collect())
      for (const auto& metric : family.metric)
        for (const auto& each : metric.label)
          if (family.name == name && each.name == label) found.insert(each.value);
    return found;
  }

  std::shared_ptr<::prometheus::Registry> registry_ = std::make_shared<::prometheus::Registry>();
};

TEST_F(Counting, FollowsALockFromTheCallToTheRelease) {
  const auto observer = make_observer(registry_);
  observer->on_lock(lock_event(LockEventKind::requested, "stock:1", 0, 1));
  EXPECT_EQ(gauge("redlock_calls_waiting"), 1);
  EXPECT_EQ(count("redlock_acquisitions_total", {{"kind", "stock"}, {"outcome", "acquired"}}), 0);
  observer->on_lock(acquired("stock:1", 250ms));
  observer->on_lock(acquired("stock:2", 750ms, 2));
  EXPECT_EQ(gauge("redlock_calls_waiting"), 0);
  EXPECT_EQ(gauge("redlock_locks_held"), 2);
  observer->on_lock(ended(LockEventKind::released, "stock:1", 3s, 8s));
  EXPECT_EQ(gauge("redlock_locks_held"), 0);

  const Labels stock{{"kind", "stock"}};
  EXPECT_EQ(count("redlock_acquisitions_total", {{"kind", "stock"}, {"outcome", "acquired"}}), 2);
  EXPECT_EQ(histogram("redlock_wait_seconds", stock).sample_count, 2U);
  EXPECT_DOUBLE_EQ(histogram("redlock_wait_seconds", stock).sample_sum, 1);
  EXPECT_DOUBLE_EQ(histogram("redlock_hold_seconds", stock).sample_sum, 3);
  EXPECT_DOUBLE_EQ(histogram("redlock_validity_left_seconds", stock).sample_sum, 8);
  EXPECT_EQ(count("redlock_leases_lost_total", stock), 0);
}

TEST_F(Counting, OnlyAReleaseHasValidityLeft) {
  const auto observer = make_observer(registry_);
  observer->on_lock(ended(LockEventKind::detached, "a", 1s, 5s));
  observer->on_lock(ended(LockEventKind::lost, "a", 2s, 0s));
  const Labels kind{{"kind", "a"}};
  EXPECT_DOUBLE_EQ(histogram("redlock_hold_seconds", kind).sample_sum, 3);
  EXPECT_EQ(histogram("redlock_validity_left_seconds", kind).sample_count, 0U);
  EXPECT_EQ(count("redlock_leases_lost_total", kind), 1);
}

TEST_F(Counting, EveryErrorHasADocumentedOutcome) {
  const auto observer = make_observer(registry_);
  int errors = 0;
  for (auto code = ErrorCode::invalid; code <= ErrorCode::wrong_thread;
       code = static_cast<ErrorCode>(static_cast<int>(code) + 1), ++errors)
    observer->on_lock(refused("a", code));
  const std::set<std::string> documented = {"acquired", "contended", "settling",  "denied",
                                            "too_slow", "no_quorum", "cancelled", "overloaded",
                                            "closed",   "lost",      "invalid"};
  EXPECT_EQ(values("redlock_acquisitions_total", "outcome"), documented);
  double counted = 0;
  for (const std::string& outcome : documented)
    counted += count("redlock_acquisitions_total", {{"kind", "a"}, {"outcome", outcome}});
  EXPECT_EQ(counted, errors);
  EXPECT_EQ(count("redlock_acquisitions_total", {{"kind", "a"}, {"outcome", "contended"}}), 1);
  EXPECT_EQ(count("redlock_acquisitions_total", {{"kind", "a"}, {"outcome", "invalid"}}),
            2);  // and wrong_thread
}

TEST_F(Counting, ExtensionsAndDroppedEvents) {
  const auto observer = make_observer(registry_);
  observer->on_lock(extension(LockEventKind::extended, 4ms));
  observer->on_lock(extension(LockEventKind::extended, 6ms));
  observer->on_lock(extension(LockEventKind::not_extended, 3s));
  observer->on_dropped(7);
  EXPECT_EQ(count("redlock_extensions_total", {{"outcome", "extended"}}), 2);
  EXPECT_EQ(count("redlock_extensions_total", {{"outcome", "failed"}}), 1);
  EXPECT_DOUBLE_EQ(histogram("redlock_extension_seconds").sample_sum, 0.01);
  EXPECT_EQ(count("redlock_observer_dropped_events_total"), 7);
}

TEST_F(Counting, FurtherKindsAreOther) {
  const auto name = [](std::string_view lock) { return std::string(lock); };
  const auto observer = make_observer(registry_, {.kind = name, .max_kinds = 3});
  for (const char* lock : {"a", "b", "", "c", "d", "e", "a", "d"}) observer->on_lock(acquired(lock, 1ms));
  EXPECT_EQ(values("redlock_wait_seconds", "kind"), (std::set<std::string>{"a", "b", "c", "other"}));
  EXPECT_EQ(histogram("redlock_wait_seconds", {{"kind", "a"}}).sample_count, 2U);
  EXPECT_EQ(histogram("redlock_wait_seconds", {{"kind", "other"}}).sample_count, 4U);
}

TEST_F(Counting, ClientsOfOneRegistryShareKindsAndGauges) {
  auto first = make_observer(registry_, {.max_kinds = 2});
  const auto second = make_observer(registry_, {.max_kinds = 2});
  first->on_lock(acquired("a", 1ms, 5));
  second->on_lock(acquired("b", 1ms, 3));
  second->on_lock(acquired("c", 1ms, 4));
  EXPECT_EQ(gauge("redlock_locks_held"), 9);
  EXPECT_EQ(values("redlock_wait_seconds", "kind"), (std::set<std::string>{"a", "b", "other"}));
  first.reset();
  EXPECT_EQ(gauge("redlock_locks_held"), 4);
  EXPECT_EQ(count("redlock_acquisitions_total", {{"kind", "a"}, {"outcome", "acquired"}}), 1);
}

TEST_F(Counting, ANodeIsUpOnlyIfItIsForEachClient) {
  auto first = make_observer(registry_);
  auto second = make_observer(registry_);
  const Labels one{{"node", "one"}};
  const Labels two{{"node", "two"}};
  first->on_node(node_event("one", true, 3, 2, 4));
  EXPECT_EQ(gauge("redlock_node_connected", one), 1);
  EXPECT_DOUBLE_EQ(gauge("redlock_node_round_trip_seconds", one), 0.0015);
  second->on_node(node_event("one", false, 2));
  second->on_node(node_event("two", true, 2));
  EXPECT_EQ(gauge("redlock_node_connected", one), 0);
  EXPECT_EQ(gauge("redlock_node_votes", one), 0);
  EXPECT_EQ(gauge("redlock_node_votes", two), 1);
  EXPECT_EQ(gauge("redlock_nodes_voting"), 2);  // of the second client, which has no node to spare
  EXPECT_EQ(gauge("redlock_quorum"), 2);
  first->on_node(node_event("one", true, 3, 2, 6));
  EXPECT_EQ(count("redlock_node_connects_total", one), 7);

  second.reset();  // what it reported is gone with it, and does not look like an outage
  EXPECT_EQ(gauge("redlock_node_connected", one), 1);
  EXPECT_FALSE(find("redlock_node_connected", two));
  EXPECT_EQ(gauge("redlock_nodes_voting"), 3);
  first.reset();
  for (const char* name : {"redlock_node_connected", "redlock_node_votes", "redlock_node_round_trip_seconds"})
    EXPECT_FALSE(find(name, one)) << name;
  EXPECT_FALSE(find("redlock_nodes_voting", {}));
  EXPECT_EQ(count("redlock_node_connects_total", one), 7);
}

TEST_F(Counting, ALabelTellsClientsApart) {
  const auto orders = make_observer(registry_, {.labels = {{"client", "orders"}}});
  const auto stock = make_observer(registry_, {.labels = {{"client", "stock"}}});
  orders->on_lock(acquired("a", 1ms, 1));
  stock->on_lock(acquired("a", 1ms, 2));
  EXPECT_EQ(gauge("redlock_locks_held", {{"client", "orders"}}), 1);
  EXPECT_EQ(gauge("redlock_locks_held", {{"client", "stock"}}), 2);
}

TEST_F(Counting, RefusesLabelsThatCannotWork) {
  for (const char* label : {"kind", "outcome", "node", "le", "two words", ""})
    EXPECT_THROW(static_cast<void>(make_observer(registry_, {.labels = {{label, "x"}}})),
                 std::invalid_argument)
        << label;
}

TEST_F(Counting, BucketsMayBeGivenInAnyOrder) {
  const auto observer = make_observer(registry_, {.wait_buckets = {1, 0.1, 1}});
  observer->on_lock(acquired("a", 500ms));
  const auto buckets = histogram("redlock_wait_seconds", {{"kind", "a"}}).bucket;
  ASSERT_EQ(buckets.size(), 3U);  // the last one has no upper limit
  EXPECT_EQ(buckets[0].cumulative_count, 0U);
  EXPECT_EQ(buckets[1].cumulative_count, 1U);
}

}  // namespace
}  // namespace redlock::prometheus
