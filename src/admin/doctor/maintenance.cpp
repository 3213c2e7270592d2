// One rule gives every forecast: an event takes one server away, and locking pauses until a majority of the
// nodes votes again. The server whose loss costs most decides. lock/core/guard/succession.cpp has the rules
// by which a holder waits for the grace.
#include "admin/doctor/maintenance.h"

#include <algorithm>
#include <chrono>
#include <cstdint>

#include "admin/access/replica_view.h"
#include "lock/config/default_ttl.h"
#include "lock/core/api/lease_survival.h"
#include "lock/core/vote/quorum.h"
#include "lock/redis/info.h"

namespace redlock::admin {
namespace {

using core::duration_text;
using core::Millis;

enum class ServerEvent : std::uint8_t { restart, replica_restart, planned_failover, failover };

constexpr Millis kNeverVotes = Millis::max();

// The time until the node votes, if nothing happens to it.
Millis time_to_vote(const NodeFacts& node, const ClientOptions& options) {
  const NodeProbe& probe = node.probe;
  const bool denies_lock_user = !probe.database && !node.missing_grants.empty();
  if (!probe.known() || !will_vote(probe.state) || denies_lock_user) return kNeverVotes;
  if (probe.state == GuardState::ready) return Millis{0};
  if (probe.state == GuardState::settling) return std::max(probe.found.reading.settling_left, Millis{1});
  return settling_of(probe, options);
}

Millis time_to_majority(std::vector<Millis> times) {
  std::ranges::sort(times);
  return times[static_cast<std::size_t>(core::quorum_of(static_cast<int>(times.size())) - 1)];
}

// Slots of a cluster may share a master.
bool share_server(const NodeFacts& one, const NodeFacts& other) {
  return &one == &other || (one.probe.found.reading.ownership && one.probe.run_id == other.probe.run_id);
}

// The min-replicas-to-write that is in effect. The replicas are taken to have the same.
int minimum_for_writes(const NodeFacts& node) {
  if (!node.probe.found.reading.replication.has_minimum) return 0;
  return redis::parse_number<int>(node.setting("min-replicas-to-write")).value_or(1);
}

// Whether a replica can be promoted now, and would then have enough replicas of its own to vote. After a
// planned failover, the former master is one of them.
bool has_voting_successor(const NodeFacts& node, const core::ReplicaGroup& group, bool is_planned) {
  const core::Reading& reading = node.probe.found.reading;
  const int following =
      reading.replication.links.empty() ? reading.replicas : reading.replication.following();
  const auto is_barred = [](const ReplicaFacts& replica) {
    return redis::info_field(replica.replication, "slave_priority") == "0";
  };
  if (following <= std::ranges::count_if(node.replicas, is_barred)) return false;
  // Redis 6 does not show that a server has received data, so its only replica cannot become an heir.
  const Product& product = node.probe.product;
  const bool has_heir =
      group.size() == 1 && !(product.name == "redis" && read_version(product.version) < Version{{7, 0, 0}});
  return (is_planned ? following : following - 1) >=
         std::max(has_heir ? 0 : group.needed(), minimum_for_writes(node));
}

// How a node comes back from an event on its server.
struct Recovery {
  Millis quarantine{0};
  bool needs_grace = false;    // holders must wait for a former master
  bool needs_replica = false;  // the node stays down until another server joins it
};

// Empty if the event cannot happen to this node, or does not stop it from voting.
std::optional<Recovery> recovery_from(ServerEvent event, const NodeFacts& node,
                                      const ClientOptions& options) {
  const core::Reading& reading = node.probe.found.reading;
  const core::ReplicaGroup group = replica_proof_of(node.probe, options).group();
  const int replicas = std::max({int{reading.replicas}, group.size(), node.known_replicas});
  const auto quarantine = [&](bool with_grace) {
    return core::settle_time(options.max_ttl, with_grace ? options.guard.grace : Millis{0});
  };
  if (event == ServerEvent::restart) {
    const bool was_promoted = reading.was_replica && !reading.from_snapshot;
    return Recovery{node.probe.database ? Millis{0} : quarantine(replicas > 0 || reading.needs_grace()),
                    !reading.has_witnesses() && (replicas > 0 || was_promoted || reading.ownership)};
  }
  if (event == ServerEvent::replica_restart) {
    if (group.needed() == 0 || group.following() > std::max(group.needed(), minimum_for_writes(node)))
      return std::nullopt;
    return Recovery{group.following() > group.needed() ? Millis{0} : quarantine(true)};
  }
  const bool hides_replicas = node.probe.database || reading.history == core::kHiddenHistory;
  if (replicas == 0 && !hides_replicas) return std::nullopt;
  const bool is_planned = event == ServerEvent::planned_failover;
  const bool is_handed_over = is_planned && (reading.has_witnesses() || (reading.ownership && replicas == 1));
  return Recovery{quarantine(true), !is_handed_over,
                  !hides_replicas && !has_voting_successor(node, group, is_planned)};
}

// What an event costs, if it hits the server that is needed most.
struct Outage {
  bool is_possible = false;
  bool stops_locking = false;
  bool stops_cluster = false;  // because of cluster-require-full-coverage
  Millis pause{0};
  bool needs_grace = false;
  bool awaits_replica = false;  // no majority votes until a server joins the node
  bool strands_node = false;    // a node needs that, even if the others can do without it
  Millis quarantine{0};
};

Outage worst_outage(ServerEvent event, const ClientOptions& options, const std::vector<NodeFacts>& nodes) {
  Outage worst;
  for (const NodeFacts& hit : nodes) {
    const auto recovery = recovery_from(event, hit, options);
    if (!recovery || time_to_vote(hit, options) == kNeverVotes) continue;
    const auto majority_after = [&](Millis time_of_hit) {
      std::vector<Millis> times;
      for (const NodeFacts& node : nodes) {
        const Millis time = time_to_vote(node, options);
        times.push_back(time != kNeverVotes && share_server(hit, node) ? time_of_hit : time);
      }
      return time_to_majority(std::move(times));
    };
    const Millis without_it = majority_after(kNeverVotes);
    const bool stops_cluster = event != ServerEvent::planned_failover && hit.probe.found.reading.ownership &&
                               hit.setting("cluster-require-full-coverage") == "yes";
    worst.is_possible = true;
    worst.stops_cluster |= stops_cluster && nodes.size() > 1;
    worst.stops_locking |= stops_cluster || without_it > Millis{0};
    worst.strands_node |= recovery->needs_replica;
    worst.quarantine = std::max(worst.quarantine, recovery->quarantine);
    if (without_it == Millis{0}) continue;
    const bool others_recover_first = recovery->needs_replica && without_it != kNeverVotes;
    worst.pause =
        std::max(worst.pause, others_recover_first ? without_it : majority_after(recovery->quarantine));
    worst.needs_grace |= recovery->needs_grace;
    worst.awaits_replica |= recovery->needs_replica && !others_recover_first;
  }
  return worst;
}

std::string seconds_text(Millis time) {
  return duration_text(std::max(std::chrono::round<std::chrono::seconds>(time), std::chrono::seconds{1}));
}

MaintenanceCost with_spare_node(std::string_view event, Millis ttl, const Outage& outage, Millis quarantine) {
  MaintenanceCost cost{
      .event = event,
      .ttl = ttl,
      .what = "no pause, and no lease is lost",
      .remedy =
          "maintain one node at a time, and wait until 'redlock probe NODE' succeeds, which takes about " +
          seconds_text(quarantine)};
  if (outage.strands_node)
    cost.what += ", but a node with too few replicas cannot vote until its former master returns";
  return cost;
}

std::string pause_text(const Outage& outage) {
  if (outage.awaits_replica)
    return "too few replicas would remain, so the node is down until its former master "
           "returns or a replica is added; no new locks until about " +
           seconds_text(outage.pause) + " after that";
  if (outage.pause > Millis{0})
    return "no new locks until about " + seconds_text(outage.pause) + " after the node is back";
  return outage.stops_cluster ? "no new locks while the cluster reports a master as failed"
                              : "no new locks until the database is back, if its commits are durable";
}

// How to get a spare node.
std::string redundancy_advice(const Outage& outage, const ClientOptions& options,
                              const std::vector<NodeFacts>& nodes) {
  if (outage.stops_cluster && outage.pause == Millis{0})
    return "cluster-require-full-coverage no removes the pause";
  std::string absent;
  for (const NodeFacts& node : nodes)
    if (time_to_vote(node, options) > Millis{0}) (absent += absent.empty() ? "" : ", ") += node.probe.node;
  if (nodes.size() > 2 && !absent.empty()) return "postpone maintenance until these nodes vote: " + absent;
  const auto is_slot = [](const NodeFacts& node) { return node.probe.found.reading.ownership.has_value(); };
  return std::ranges::any_of(nodes, is_slot)
             ? "three slots on different masters remove the pause ('redlock slots')"
             : "three independent nodes that all vote remove the pause";
}

MaintenanceCost without_spare_node(std::string_view event, Millis ttl, const Outage& outage, Millis grace) {
  const Millis survived = core::survived_downtime(ttl, grace);
  MaintenanceCost cost{event, outage.pause, ttl, survived};
  cost.what =
      pause_text(outage) + "; leases with a TTL of " + duration_text(ttl) +
      (survived == Millis{0} ? " can be lost" : " survive " + duration_text(survived) + " of downtime");
  if (outage.awaits_replica)
    cost.remedy =
        "keep two replicas running, and remove min-replicas-to-write, which locks do not need and which "
        "stops all writes while replicas are missing; ";
  if (survived < core::kUsualDowntime) {
    cost.advised_ttl = core::ttl_to_survive(core::kUsualDowntime, grace);
    cost.remedy += "use a TTL of " + duration_text(*cost.advised_ttl) + ", with a max_ttl that permits it; ";
  }
  cost.remedy += "the TTL must be at least " + duration_text(core::ttl_to_survive(Millis{0}, grace)) +
                 " plus twice the downtime, which includes detecting a crash";
  return cost;
}

constexpr std::string_view kReplicaRestart = "replica restart";

// The master cannot tell a replica that is down from one that was promoted. Holders need no grace, since they
// stay with the same server.
MaintenanceCost cost_of_replica_restart(Millis ttl, const Outage& outage) {
  if (!outage.stops_locking)
    return {.event = kReplicaRestart,
            .ttl = ttl,
            .what = "no pause, and no lease is lost",
            .remedy = "restart one replica at a time, and wait until it has caught up"};
  MaintenanceCost cost = without_spare_node(kReplicaRestart, ttl, outage, Millis{0});
  cost.what =
      "no new locks while the replica is away" +
      (outage.pause > Millis{0} ? ", and for about " + seconds_text(outage.pause) + " after it is back"
                                : "") +
      "; leases with a TTL of " + duration_text(ttl) + " can be lost after " +
      duration_text(*cost.max_downtime) + "; a rolling patch pauses locking from its first restart on";
  cost.remedy = "keep one more replica running than the master needs, which means two replicas or none";
  return cost;
}

}  // namespace

std::vector<MaintenanceCost> forecast(const ClientOptions& options, const std::vector<NodeFacts>& nodes) {
  std::vector<Millis> times;
  for (const NodeFacts& node : nodes) {
    if (node.probe.unguarded || node.probe.state == GuardState::off || node.probe.product.name == "sqlite")
      return {};
    times.push_back(time_to_vote(node, options));
  }
  if (time_to_majority(std::move(times)) == kNeverVotes) return {};

  const Outage restart = worst_outage(ServerEvent::restart, options, nodes);
  const Outage planned = worst_outage(ServerEvent::planned_failover, options, nodes);
  const Outage failover = worst_outage(ServerEvent::failover, options, nodes);
  const Millis ttl = *options::with_default_ttl(options).default_ttl;
  const auto cost_for_leases = [&](std::string_view event, const Outage& outage) {
    if (!outage.stops_locking)
      return with_spare_node(event, ttl, outage, std::max(restart.quarantine, failover.quarantine));
    MaintenanceCost cost =
        without_spare_node(event, ttl, outage, outage.needs_grace ? options.guard.grace : Millis{0});
    cost.remedy += "; " + redundancy_advice(outage, options, nodes);
    return cost;
  };
  const auto cost_of = [&](std::string_view event, const Outage& outage) {
    MaintenanceCost cost = cost_for_leases(event, outage);
    if (!has_long_locks(nodes)) return cost;
    cost.what += "; the stored long locks can be lost and granted twice";
    cost.remedy.insert(0, "postpone maintenance until the long locks have ended; ");
    return cost;
  };
  std::vector costs{cost_of("restart", restart)};
  const auto needs_replicas = [&](const NodeFacts& node) {
    return replica_proof_of(node.probe, options).is_needed();
  };
  if (std::ranges::any_of(nodes, needs_replicas))
    costs.push_back(cost_of_replica_restart(ttl, worst_outage(ServerEvent::replica_restart, options, nodes)));
  if (!failover.is_possible) return costs;
  const bool planning_helps = planned.stops_locking != failover.stops_locking ||
                              planned.needs_grace != failover.needs_grace ||
                              planned.awaits_replica != failover.awaits_replica;
  if (planning_helps) costs.push_back(cost_of("planned failover", planned));
  costs.push_back(cost_of("failover", failover));
  return costs;
}

}  // namespace redlock::admin
