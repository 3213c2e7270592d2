// lock/core/guard/succession.cpp has the rules by which a holder waits for the grace.
#include "admin/doctor/maintenance.h"

#include <algorithm>
#include <chrono>

#include "lock/config/default_ttl.h"
#include "lock/core/api/lease_survival.h"
#include "lock/core/vote/quorum.h"

namespace redlock::admin {
namespace {

using core::duration_text;
using core::Millis;

// What matters of the nodes that answer as masters. If they differ, the costliest one counts.
struct Topology {
  int masters = 0;
  int on_one_server = 1;  // slots may share a master
  bool is_cluster = false;
  bool has_replicas = false;  // or may have them unseen
  bool restart_settles = false;
  bool settles_with_grace = false;
  bool restart_needs_grace = false;
  bool planned_failover_needs_grace = false;
};

Topology topology_of(const std::vector<NodeFacts>& nodes) {
  Topology all;
  for (const NodeFacts& node : nodes) {
    const NodeProbe& probe = node.probe;
    const core::Reading& reading = probe.found.reading;
    if (!probe.known() || !reading.master) continue;
    ++all.masters;
    const auto is_colocated = [&](const NodeFacts& other) { return other.probe.run_id == probe.run_id; };
    if (reading.ownership)
      all.on_one_server =
          std::max<int>(all.on_one_server, static_cast<int>(std::ranges::count_if(nodes, is_colocated)));
    const int replicas = std::max<int>(reading.replicas, node.known_replicas);
    const bool hides_replicas = probe.database || reading.history == core::kHiddenHistory;
    const bool was_promoted = reading.was_replica && !reading.from_snapshot;
    all.is_cluster |= reading.ownership.has_value();
    all.has_replicas |= replicas > 0 || hides_replicas;
    all.restart_settles |= !probe.database;
    all.settles_with_grace |= replicas > 0 || reading.needs_grace();
    all.restart_needs_grace |=
        !reading.has_witnesses() && (replicas > 0 || was_promoted || reading.ownership);
    all.planned_failover_needs_grace |= !reading.has_witnesses() && !(reading.ownership && replicas == 1);
  }
  return all;
}

std::string seconds_text(Millis time) {
  return duration_text(std::chrono::round<std::chrono::seconds>(time));
}

MaintenanceCost with_spare_node(std::string_view event, Millis ttl, Millis quarantine) {
  return {
      .event = event,
      .ttl = ttl,
      .what = "no pause, and no lease is lost",
      .remedy =
          "maintain one node at a time, and wait until 'redlock probe NODE' succeeds, which takes about " +
          seconds_text(quarantine)};
}

MaintenanceCost without_spare_node(std::string_view event, Millis ttl, Millis pause, Millis grace) {
  const Millis survived = core::survived_downtime(ttl, grace);
  MaintenanceCost cost{event, pause, ttl, survived};
  cost.what =
      (pause == Millis{0} ? "no new locks until the database is back, if its commits are durable"
                          : "no new locks until about " + seconds_text(pause) + " after the node is back") +
      "; leases with a TTL of " + duration_text(ttl) +
      (survived == Millis{0} ? " can be lost" : " survive " + duration_text(survived) + " of downtime");
  if (survived < core::kUsualDowntime) {
    cost.advised_ttl = core::ttl_to_survive(core::kUsualDowntime, grace);
    cost.remedy = "use a TTL of " + duration_text(*cost.advised_ttl) + ", with a max_ttl that permits it; ";
  }
  cost.remedy += "the TTL must be at least " + duration_text(core::ttl_to_survive(Millis{0}, grace)) +
                 " plus twice the downtime, which includes detecting a crash";
  return cost;
}

}  // namespace

std::vector<MaintenanceCost> forecast(const ClientOptions& options, const std::vector<NodeFacts>& nodes) {
  const Topology all = topology_of(nodes);
  const int quorum = core::quorum_of(static_cast<int>(nodes.size()));
  const auto has_no_forecast = [](const NodeFacts& node) {
    return node.probe.unguarded || node.probe.state == GuardState::off || node.probe.product.name == "sqlite";
  };
  if (all.masters < quorum || std::ranges::any_of(nodes, has_no_forecast)) return {};

  const Millis ttl = *options::with_default_ttl(options).default_ttl;
  const auto grace_if = [&](bool is_needed) { return is_needed ? options.guard.grace : Millis{0}; };
  const Millis after_failover = core::settle_time(options.max_ttl, options.guard.grace);
  const Millis after_restart =
      all.restart_settles ? core::settle_time(options.max_ttl, grace_if(all.settles_with_grace)) : Millis{0};
  if (all.masters - all.on_one_server >= quorum) {
    if (!all.has_replicas) return {with_spare_node("restart", ttl, after_restart)};
    return {with_spare_node("restart", ttl, after_failover),
            with_spare_node("failover", ttl, after_failover)};
  }

  std::vector costs{without_spare_node("restart", ttl, after_restart, grace_if(all.restart_needs_grace))};
  if (all.has_replicas && !all.planned_failover_needs_grace)
    costs.push_back(without_spare_node("planned failover", ttl, after_failover, Millis{0}));
  if (all.has_replicas) costs.push_back(without_spare_node("failover", ttl, after_failover, grace_if(true)));
  for (MaintenanceCost& cost : costs)
    cost.remedy += all.is_cluster ? "; three slots on different masters remove the pause ('redlock slots')"
                                  : "; three independent nodes that all vote remove the pause";
  return costs;
}

}  // namespace redlock::admin
