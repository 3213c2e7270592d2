// Checks for `redlock doctor`: can a failover leave a node with two masters that both grant locks?
#include <algorithm>
#include <chrono>
#include <string>
#include <string_view>

#include "admin/doctor/doctor_checks.h"
#include "admin/doctor/replica_counts.h"
#include "lock/redis/info.h"
#include "lock/redis/replication/replica_layout.h"
#include "redlock/name.h"

namespace redlock::admin {
namespace {

std::string stale_replica_advice(const NodeFacts& node) {
  return node.unread_replicas.empty()
             ? ""
             : "; if a replica is gone for good, run SENTINEL RESET on each Sentinel";
}

// `server` begins the text of a finding; it is empty for the master.
void check_minimum(const NodeFacts& node, const std::string& server, const redis::ReplicaLayout& layout,
                   Findings& out) {
  if (redis::split_brain(layout) == redis::SplitBrain::prevented) return;
  out.add(Severity::warning, "replicas-unbound", node, server + redis::split_brain_problem(layout),
          redis::split_brain_remedy(layout) + stale_replica_advice(node));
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

constexpr std::string_view kResumedMaster =
    "a master that hangs, is replaced and resumes can grant locks that are already held";

// Clients count a master's vote only with proof that a replica still follows it. These findings are notes,
// since the proof is optional.
void check_proof(const NodeFacts& node, Findings& out) {
  const auto note = [&](const std::string& reason, std::string remedy) {
    out.add(Severity::note, "no-replica-proof", node, reason + ", so " + std::string(kResumedMaster),
            std::move(remedy));
  };
  const std::string unproven = ": clients cannot verify that a replica still follows the master";
  switch (node.proof_exemption) {
    case ProofExemption::none:
      break;
    case ProofExemption::wait_denied:
      return note((node.user.empty() ? "the lock user" : "the user " + printable(node.user)) +
                      " may not run WAIT" + unproven,
                  "add +wait to the user's permissions (ACL) on the master and every replica");
    case ProofExemption::wait_missing:
      return note("the server lacks the WAIT command" + unproven,
                  "enable WAIT, or use fencing tokens or nodes without replicas");
    case ProofExemption::turned_off:
      return note("the URL has replica_proof=off" + unproven,
                  "remove the parameter, or use fencing tokens or nodes without replicas");
  }
  // A proof stays valid for at least 6 s, and the grace must exceed that by 2 s.
  constexpr std::chrono::seconds kMinGrace{8};
  if (out.options.guard.grace < kMinGrace)
    note("--guard-grace is only " + format_duration(out.options.guard.grace) +
             ": the proof that a replica follows the master can outlast it",
         "set --guard-grace to at least " + format_duration(kMinGrace) + " on all clients");
}

// One replica is enough for a proof, so the successor must need all replicas but itself. With up to three,
// the minimum that prevents split brain ensures that.
void check_spare_replicas(const NodeFacts& node, const redis::ReplicaLayout& layout, Findings& out) {
  const int safe_minimum = layout.replicas - 1;
  const auto is_too_low = [&](const redis::ReplicaLayout& of) {
    return of.min_replicas.value_or(1) < safe_minimum;
  };
  const auto leaves_a_replica = [&](const ReplicaFacts& replica) {
    return can_be_promoted(replica) &&
           is_too_low(write_limits(layout.replicas, replica.replication, replica.config).layout);
  };
  if (safe_minimum <= redis::required_replicas(layout.replicas)) return;
  if (!is_too_low(layout) && std::ranges::none_of(node.replicas, leaves_a_replica)) return;
  out.add(Severity::warning, "many-replicas", node,
          "the node has " + std::to_string(layout.replicas) +
              " replicas: one of them can stay with the former master after a failover, so " +
              std::string(kResumedMaster),
          "keep at most three replicas, or set min-replicas-to-write " + std::to_string(safe_minimum) +
              " on the master and every replica" + stale_replica_advice(node));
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
  if (!out.options.guard.enabled || master.layout.min_replicas == 0) return;  // no proof applies
  check_proof(node, out);
  check_spare_replicas(node, master.layout, out);
}

}  // namespace redlock::admin
