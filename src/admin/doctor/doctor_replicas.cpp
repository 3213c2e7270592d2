// Checks for `redlock doctor`: does a master have the replicas that its votes need, and does the replica
// proof cover all servers that could replace it? A master that does not vote is reported by check_state().
#include <chrono>
#include <string>
#include <string_view>

#include "admin/access/replica_view.h"
#include "admin/doctor/doctor_checks.h"
#include "redlock/name.h"

namespace redlock::admin {
namespace {

constexpr std::string_view kSplitBrain =
    "a master that is replaced but keeps running can grant locks that are already held";

void check_size(const NodeFacts& node, const core::ReplicaGroup& group, Findings& out) {
  if (group.is_refused()) return;
  if (group.following() < group.size())
    out.add(Severity::warning, "replicas-missing", node,
            "only " + std::to_string(group.following()) + " of the " + std::to_string(group.size()) +
                " recorded replicas follow this master, which needs " + std::to_string(group.needed()) +
                " to vote",
            "start the missing replicas; only if they are off for good, run redlock init --reconfigure "
            "--old-is-off");
  if (group.size() == 1)
    out.add(
        Severity::warning, "one-replica", node,
        "the master has only one replica, and does not vote while that is away, because it may have been "
        "promoted",
        "use two replicas, or none; after removing the replica, run redlock init --reconfigure --old-is-off");
  const auto running = node.known_replicas - std::ssize(node.unread_replicas);
  if (!node.replicas.empty() && running > group.size())
    out.add(Severity::warning, "replicas-uncounted", node,
            "the node has " + std::to_string(running) + " running replicas, but clients count only " +
                std::to_string(group.size()) + "; if the others are promoted, " + std::string(kSplitBrain),
            "let every replica follow the master directly, or shut it down");
}

void check_proof_commands(const NodeFacts& node, Findings& out) {
  const auto note = [&](const std::string& what, std::string_view permission, std::string_view command,
                        CommandAccess access) {
    if (access == CommandAccess::granted) return;
    const bool is_denied = access == CommandAccess::denied;
    const std::string user = node.user.empty() ? "the lock user" : "the user " + printable(node.user);
    out.add(Severity::note, "replica-commands", node,
            (is_denied ? user + " may not run " : "the server lacks the command ") + std::string(command) +
                ", so " + what,
            is_denied ? "add " + std::string(permission) +
                            " to the user's permissions (ACL) on the master and every replica"
                      : "enable " + std::string(command) + " if you can; locks are safe without it");
  };
  note("a lock can take a second longer, and the agent's reads can fail", "+wait", "WAIT", node.wait_access);
  note("a backup or a replica's reconnection can put the node in quarantine", "+client|list", "CLIENT LIST",
       node.client_list_access);
}

// A proof stays valid for at least 6 s, and the grace must exceed that by 2 s.
void check_grace(const NodeFacts& node, Findings& out) {
  constexpr std::chrono::seconds kMinGrace{8};
  if (out.options.guard.grace >= kMinGrace) return;
  out.add(Severity::warning, "grace-short", node,
          "--guard-grace is only " + format_duration(out.options.guard.grace) +
              ": the proof that the replicas follow can outlast it, so " + std::string(kSplitBrain),
          "set --guard-grace to at least " + format_duration(kMinGrace) + " on all clients");
}

void check_unread(const NodeFacts& node, Findings& out) {
  if (!node.sentinel_refusal.empty())
    out.add(Severity::note, "replicas-unknown", node,
            "could not list the node's replicas (" + node.sentinel_refusal + ")",
            "grant +sentinel|replicas to the Sentinel user");
  for (const std::string& address : node.unread_replicas)
    out.add(Severity::note, "replicas-unknown", node, "could not read the state of the replica " + address,
            "check that the replica is running, and has the same users as the master");
}

}  // namespace

void check_replicas(const NodeFacts& node, Findings& out) {
  check_unread(node, out);
  const core::Reading& reading = node.probe.found.reading;
  if (!out.options.guard.enabled || !reading.master || reading.has_witnesses()) return;
  // A note, since a service that hides its replicas leaves no choice.
  if (!node.probe.wants_replica_proof && (reading.shows_group() || reading.history == core::kHiddenHistory))
    out.add(Severity::note, "no-replica-proof", node,
            "the URL has replica_proof=off, so " + std::string(kSplitBrain),
            "remove the parameter, or use fencing tokens or nodes without replicas");
  const core::ReplicaGroup group = replica_proof_of(node.probe, out.options).group();
  if (group.needed() == 0) return;
  check_size(node, group, out);
  check_proof_commands(node, out);
  check_grace(node, out);
}

}  // namespace redlock::admin
