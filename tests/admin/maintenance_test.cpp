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
      if (replicas > 0) attach(i, replicas, replicas);
    }
  }
  void attach(std::size_t node, std::uint16_t following, std::uint16_t recorded) {
    core::Reading& reading = nodes[node].probe.found.reading;
    reading.replicas = following;
    reading.replication.links.assign(following, {0, true, true});
    reading.replication.offset = reading.replication.syncs = 0;
    reading.replication.record = core::ReplicaRecord{recorded, {}, {}, 0};
  }
  void use_slots(std::size_t count, std::uint16_t replicas, bool is_alone) {
    use(count, replicas);
    for (NodeFacts& node : nodes) node.probe.found.reading.ownership = core::Ownership{.is_alone = is_alone};
  }
  void require_replicas(int minimum) {
    for (NodeFacts& node : nodes) {
      node.probe.found.reading.replication.has_minimum = minimum > 0;
      node.config["min-replicas-to-write"] = std::to_string(minimum);
    }
  }
  void settle(std::size_t node, core::Millis left) {
    nodes[node].probe.state = GuardState::settling;
    nodes[node].probe.found.reading.settling_left = left;
  }
  // The events after which, by their description, a node needs another replica.
  [[nodiscard]] std::string stranding_events() const {
    std::string events;
    for (const MaintenanceCost& cost : forecast(options, nodes))
      if (cost.what.find("former master") != std::string::npos) events += std::string(cost.event) + "; ";
    return events;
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
  EXPECT_EQ(costs(), "restart 42 0 30; replica restart 42 4 -; failover 42 0 30; ");
  use(1, 2);
  options.default_ttl = 30s;
  EXPECT_EQ(costs(), "restart 42 3 -; replica restart 0 - -; failover 42 3 -; ");
  attach(0, 1, 2);
  EXPECT_EQ(costs(), "restart 42 3 -; replica restart 42 14 -; planned failover 42 3 -; failover 42 3 -; ");
}

TEST_F(Maintenance, ASpareNodeRemovesTheCost) {
  use(3, 1);
  EXPECT_EQ(costs(), "restart 0 - -; replica restart 0 - -; failover 0 - -; ");
  use(3);
  nodes[0].probe.cause = Cause::not_connected;
  EXPECT_EQ(costs(), "restart 30 4 -; ");
  nodes[1].probe.cause = Cause::not_connected;
  EXPECT_EQ(costs(), "");
}

TEST_F(Maintenance, OnlyANodeThatVotesNowIsASpare) {
  using enum GuardState;
  for (const GuardState state : {unmarked, changed, mismatched, evicting, same_server, refused, not_listed}) {
    use(3);
    nodes[2].probe.state = state;
    EXPECT_EQ(costs(), "restart 30 4 -; ") << to_string(state);
    EXPECT_TRUE(forecast(options, nodes).front().remedy.ends_with(": 2")) << "it names the node";
    use(5);
    nodes[2].probe.state = state;
    EXPECT_EQ(costs(), "restart 0 - -; ") << to_string(state);
  }
  use(3);
  nodes[2].missing_grants = "allow the user locker to run SET";
  EXPECT_EQ(costs(), "restart 30 4 -; ");
  nodes[1].probe.state = refused;
  EXPECT_EQ(costs(), "") << "no quarantine brings a majority back";
}

TEST_F(Maintenance, APauseEndsWhenAnotherNodeHasSettled) {
  use(3);
  settle(0, 7s);
  EXPECT_EQ(costs(), "restart 7 4 -; ");
  settle(1, 20s);
  EXPECT_EQ(costs(), "restart 20 4 -; ");
  use(3, 1);
  require_replicas(1);
  settle(0, 7s);
  EXPECT_EQ(costs(), "restart 7 0 30; replica restart 7 4 -; failover 7 0 30; ");
}

TEST_F(Maintenance, AFailoverOfANodeThatDoesNotVoteCostsNothing) {
  use(3);
  attach(0, 2, 2);
  settle(0, 7s);
  EXPECT_EQ(costs(), "restart 7 4 -; replica restart 0 - -; failover 0 - -; ");
}

TEST_F(Maintenance, ASuccessorNeedsEnoughReplicasOfItsOwn) {
  struct Row {
    std::uint16_t following, recorded;
    int minimum;
    bool recovers;
  };
  for (const Row row : {Row{1, 1, 0, true}, Row{1, 1, 1, false}, Row{2, 2, 0, true}, Row{2, 2, 1, true},
                        Row{1, 2, 0, false}, Row{2, 2, 2, false}, Row{3, 3, 0, true}, Row{2, 3, 0, false}}) {
    for (const std::size_t count : {1U, 3U}) {
      use(count);
      attach(0, row.following, row.recorded);
      require_replicas(row.minimum);
      EXPECT_EQ(stranding_events(), row.recovers ? "" : "failover; ")
          << row.following << " of " << row.recorded << " replicas, and a minimum of " << row.minimum;
    }
  }
  use(1, 1);
  nodes[0].probe.product = {"redis", "6.2.14"};
  EXPECT_EQ(stranding_events(), "failover; ") << "its only replica cannot become an heir";
}

TEST_F(Maintenance, AFailoverNeedsAReplicaThatCanBePromoted) {
  use(1, 2);
  nodes[0].replicas = {{"a", ""}, {"b", "slave_priority:0\r\n"}};
  EXPECT_EQ(stranding_events(), "");
  nodes[0].replicas[0].replication = "slave_priority:0\r\n";
  EXPECT_EQ(stranding_events(), "failover; ");
}

TEST_F(Maintenance, AClusterThatRequiresFullCoverageHasNoSpare) {
  use_slots(3, 1, false);
  EXPECT_EQ(costs(), "restart 0 - -; failover 0 - -; ");
  for (NodeFacts& node : nodes) node.config["cluster-require-full-coverage"] = "yes";
  EXPECT_EQ(costs(), "restart 0 4 -; planned failover 0 - -; failover 0 4 -; ");
}

TEST_F(Maintenance, APlannedFailoverOfAClusterMayCostLess) {
  use_slots(1, 2, false);
  EXPECT_EQ(costs(), "restart 42 4 -; planned failover 42 4 -; failover 42 0 30; ");
  use_slots(1, 1, true);
  EXPECT_EQ(costs(), "restart 42 0 30; replica restart 42 4 -; planned failover 42 4 -; failover 42 0 30; ");
  use_slots(1, 2, true);
  EXPECT_EQ(costs(), "restart 42 0 30; replica restart 0 - -; failover 42 0 30; ");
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
