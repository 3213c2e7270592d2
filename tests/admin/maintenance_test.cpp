// What `doctor` concludes from facts about restarts, failovers and fencing, without servers.
#include "admin/doctor/maintenance.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <string>
#include <vector>

namespace redlock::admin {
namespace {

using namespace std::chrono_literals;

class Maintenance : public testing::Test {
 protected:
  void use(std::size_t count, std::uint16_t replicas = 0) {
    options.nodes.assign(count, "redis://node");
    nodes.assign(count, {});
    for (std::size_t i = 0; i < count; ++i) {
      NodeProbe& probe = nodes[i].probe;
      probe.node = probe.run_id = std::to_string(i);
      probe.state = GuardState::ready;
      probe.found.reading.master = true;
      probe.found.reading.replicas = replicas;
    }
  }
  void use_slots(std::size_t count, std::uint16_t replicas, bool is_alone) {
    use(count, replicas);
    for (NodeFacts& node : nodes) node.probe.found.reading.ownership = core::Ownership{.is_alone = is_alone};
  }
  // Each event with its pause, the survived downtime and the advised TTL, in seconds.
  [[nodiscard]] std::string costs() const {
    const auto seconds = [](std::optional<core::Millis> time) {
      return time ? std::to_string(*time / 1s) : "-";
    };
    std::string text;
    for (const MaintenanceCost& cost : forecast(options, nodes))
      text += std::string(cost.event) + ' ' + seconds(cost.pause) + ' ' + seconds(cost.max_downtime) + ' ' +
              seconds(cost.advised_ttl) + "; ";
    return text;
  }

  ClientOptions options;
  std::vector<NodeFacts> nodes;
};

TEST_F(Maintenance, TheOnlyNodePausesLocking) {
  use(1);
  EXPECT_EQ(costs(), "restart 30 4 -; ");
  use(1, 1);
  EXPECT_EQ(costs(), "restart 42 0 30; failover 42 0 30; ");
  options.default_ttl = 30s;
  EXPECT_EQ(costs(), "restart 42 3 -; failover 42 3 -; ");
}

TEST_F(Maintenance, ASpareNodeRemovesTheCost) {
  use(3, 1);
  EXPECT_EQ(costs(), "restart 0 - -; failover 0 - -; ");
  use(3);
  nodes[0].probe.cause = Cause::not_connected;
  EXPECT_EQ(costs(), "restart 30 4 -; ");
  nodes[1].probe.cause = Cause::not_connected;
  EXPECT_EQ(costs(), "");
}

TEST_F(Maintenance, APlannedFailoverOfAClusterMayCostLess) {
  use_slots(1, 2, false);
  EXPECT_EQ(costs(), "restart 42 4 -; planned failover 42 4 -; failover 42 0 30; ");
  use_slots(1, 1, true);
  EXPECT_EQ(costs(), "restart 42 0 30; planned failover 42 4 -; failover 42 0 30; ");
  use_slots(1, 2, true);
  EXPECT_EQ(costs(), "restart 42 0 30; failover 42 0 30; ");
}

TEST_F(Maintenance, SlotsOnOneMasterFailTogether) {
  use_slots(3, 0, false);
  EXPECT_EQ(costs(), "restart 0 - -; ");
  nodes[0].probe.run_id = nodes[1].probe.run_id;
  EXPECT_EQ(costs(), "restart 42 4 -; ");
}

TEST_F(Maintenance, OnlyADatabaseServerMayFailOver) {
  use(1);
  nodes[0].probe.database = true;
  EXPECT_EQ(costs(), "restart 0 4 -; failover 42 0 30; ");
  nodes[0].probe.product.name = "sqlite";
  EXPECT_EQ(costs(), "");
}

TEST_F(Maintenance, ANodeWhoseFencingCeilingIsAheadIsReported) {
  use(3);
  const auto reported = [this](std::vector<core::Micros> leads) {
    for (std::size_t i = 0; i < leads.size(); ++i) nodes[i].fencing_ceiling = leads[i].count();
    const auto findings = run_checks(options, nodes);
    const auto found = std::ranges::find(findings, "fencing-ahead", &Finding::id);
    return found == findings.end() ? "" : found->nodes.front();
  };
  EXPECT_EQ(reported({0s, 10min, 0s}), "1");
  EXPECT_EQ(reported({0s, 15s, 0s}), "");
  EXPECT_EQ(reported({0s, 2h, 0s}), "") << "the node drops such a ceiling";
  EXPECT_EQ(reported({10min, 10min, 10min}), "") << "all clocks were set back";
}

}  // namespace
}  // namespace redlock::admin
