// Checks for `redlock doctor`: can a failover leave a node with two masters that both grant locks?
#include <algorithm>
#include <chrono>
#include <string>
#include <string_view>

#include "admin/doctor/doctor_checks.h"
#include "admin/doctor/replica_counts.h"
#include "lock/redis/info.h"
#include "lock/redis/replication/replica_layout.h"

namespace redlock::admin {
namespace {

// `server` begins the text of a finding; it is empty for the master.
void check_minimum(const NodeFacts& node, const std::string& server, const redis::ReplicaLayout& layout,
                   Findings& out) {
  if (redis::split_brain(layout) == redis::SplitBrain::prevented) return;
  std::string remedy = redis::split_brain_remedy(layout);
  if (!node.unread_replicas.empty())
    remedy += "; if a replica is gone for good, run SENTINEL RESET on each Sentinel";
  out.add(Severity::warning, "replicas-unbound", node, server + redis::split_brain_problem(layout), remedy);
}

void check_max_lag(const NodeFacts& node, const std::string& server, std::chrono::seconds max_lag,
                   Findings& out) {
  const auto grace = out.options.guard.grace;
  const auto needed = max_lag + std::chrono::seconds{2};
  if (max_lag.count() == 0 || needed <= grace) return;
  const std::string seconds = std::to_string(needed.count()) + 's';
  out.add(Severity::warning, "grace-short", node,
          server + "min-replicas-max-lag is " + std::to_string(max_lag.count()) +
              "s, so a master that is cut off from its replicas may keep granting locks for " + seconds +
              ", but --guard-grace is only " + format_duration(grace),
          "set --guard-grace to " + seconds + " on all clients, or lower min-replicas-max-lag on the server");
}

// Settings that a replica shares with the master have been reported already.
void check_promotion(const NodeFacts& node, const ReplicaFacts& replica, const WriteLimits& master,
                     Findings& out) {
  if (!can_be_promoted(replica)) return;
  const WriteLimits limits = write_limits(master.layout.replicas, replica.replication, replica.config);
  const std::string server = "on the replica " + replica.address + ", ";
  if (limits.layout != master.layout) check_minimum(node, server, limits.layout, out);
  if (limits.max_lag != master.max_lag) check_max_lag(node, server, limits.max_lag, out);
}

void check_lag(const NodeFacts& node, Findings& out) {
  const auto grace = out.options.guard.grace;
  constexpr std::string_view kField = ",lag=";
  std::string_view info = node.probe.replication;
  for (auto at = info.find(kField); at != std::string_view::npos; at = info.find(kField)) {
    info.remove_prefix(at + kField.size());
    const auto lag = redis::parse_number<int>(info.substr(0, info.find_first_not_of("0123456789")));
    if (std::chrono::seconds{lag.value_or(0)} > grace)
      return out.add(Severity::warning, "replica-lag", node,
                     "a replica lags by more than the --guard-grace period of " + format_duration(grace),
                     "do not promote that replica; find the cause of the lag");
  }
}

// A slot needs no minimum, because its votes count only while most masters confirm the owner (rules C2 and
// C3). An operator who sets one nevertheless should know if it is too low.
void check_cluster_minimum(const NodeFacts& node, const redis::ReplicaLayout& layout, Findings& out) {
  if (layout.min_replicas == 0 || redis::split_brain(layout) != redis::SplitBrain::possible) return;
  out.add(
      Severity::note, "replicas-unbound", node,
      "with " + std::to_string(layout.replicas) +
          " replicas, min-replicas-to-write is too low to prevent split brain; locks are safe unless CLUSTER "
          "FAILOVER TAKEOVER splits the whole cluster in two",
      "to cover that case too, set min-replicas-to-write " +
          std::to_string(redis::required_replicas(layout.replicas)) + " on the master and every replica");
}

void check_unread(const NodeFacts& node, Findings& out) {
  if (!node.sentinel_refusal.empty())
    out.add(Severity::note, "replicas-unknown", node,
            "could not list the node's replicas (" + node.sentinel_refusal + ")",
            "grant +sentinel|replicas to the Sentinel user");
  for (const std::string& address : node.unread_replicas)
    out.add(Severity::note, "replicas-unknown", node, "could not read the settings of the replica " + address,
            "check that the replica is running, and has the same users as the master");
}

}  // namespace

void check_replicas(const NodeFacts& node, Findings& out) {
  check_unread(node, out);
  const std::string_view info = node.probe.replication;
  const int replicas = std::max(redis::read_replica_layout(info).replicas, node.known_replicas);
  if (replicas == 0) return;
  const WriteLimits master = write_limits(replicas, info, node.config);
  if (node.probe.found.reading.has_witnesses()) return check_cluster_minimum(node, master.layout, out);
  check_minimum(node, {}, master.layout, out);
  check_max_lag(node, {}, master.max_lag, out);
  for (const ReplicaFacts& replica : node.replicas) check_promotion(node, replica, master, out);
  const Product& product = node.probe.product;
  if (product.name == "redis" && redis::scripts_ignore_replicas(product.version))
    out.add(Severity::warning, "replicas-unbound", node, std::string(redis::kOldScriptsProblem),
            std::string(redis::kOldScriptsRemedy));
  check_lag(node, out);
}

}  // namespace redlock::admin
