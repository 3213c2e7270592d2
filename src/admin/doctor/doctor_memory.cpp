// Checks for `redlock doctor`: does a node vote, and can it lose locks? A node loses locks if it restarts
// without saved data, or if a replica that lacks them takes its place. If the guard prevents harm from the
// loss, the finding says so.
#include "admin/doctor/doctor_checks.h"

#include "lock/config/text/visible_text.h"
#include "lock/core/guard/eviction_advice.h"
#include "lock/redis/info.h"

namespace redlock::admin {
namespace {

using redis::parse_number;

// Suggests a remedy for a node that answered with an error, or with incomplete information.
std::string remedy_of_refusal(const NodeProbe& probe, bool guarded) {
  if (probe.database) return "check the URL, and that the database exists and the user can access its tables";
  switch (probe.cause) {
    case Cause::max_clients:
      return "disconnect some clients, then raise maxclients or look for a connection leak (CLIENT LIST)";
    case Cause::loading:
      return guarded ? "wait for the node to load its data and finish settling (the quarantine that follows "
                       "a restart)"
                     : "wait for the node to load its data";
    case Cause::authentication:
    case Cause::permission:
      return "check the password and the user's permissions (ACL)";
    case Cause::read_only:
      return "use the master instead of its replica, or check that all Sentinels name the same master";
    default:
      return "check that the node is a standalone Redis or Valkey master, not a cluster member";
  }
}

const char* remedy_of_write_error(Cause cause) {
  switch (cause) {
    case Cause::out_of_memory:
      return "raise maxmemory, or delete other data on this node";
    case Cause::misconfigured:
      return "for MISCONF, check the node's disk and log; for NOREPLICAS, restore its replicas";
    case Cause::permission:
      return "check that the user's permissions (ACL) allow writes to keys under the lock prefix";
    case Cause::timed_out:
      return "wait for any failover to finish, or run CLIENT UNPAUSE";
    default:
      return "check the node's configuration and log";
  }
}

void report_refusal(const NodeFacts& node, Findings& out) {
  const NodeProbe& probe = node.probe;
  if (!probe.missing.empty())
    return out.add(Severity::error, "refused", node, core::describe_missing(probe.missing),
                   std::string(core::kMissingRemedy));
  if (probe.lacks_replicas) {
    const std::string& refusal = probe.write_error.text;  // the problem, and after a semicolon the cure
    const std::size_t end = refusal.find("; ");
    if (end != std::string::npos)
      return out.add(Severity::error, "refused", node, refusal.substr(0, end), refusal.substr(end + 2));
  }
  if (probe.blocked)
    return out.add(
        Severity::error, "refused", node, probe.text,
        "terminate the session that is blocking the lock table, or move the locks to a separate database");
  if (probe.database && probe.write_error.cause == Cause::permission)
    return;  // reported as missing-privileges
  if (probe.database && probe.write_error.cause == Cause::misconfigured)
    return out.add(Severity::error, "refused", node, probe.write_error.text,
                   "check the database's replicas; locks resume as soon as it commits again");
  if (probe.write_error.cause != Cause::none)
    return out.add(Severity::error, "refused", node, probe.write_error.text,
                   remedy_of_write_error(probe.write_error.cause));
  out.add(Severity::error, "refused", node, message_of(probe.cause, probe.text),
          remedy_of_refusal(probe, out.options.guard.enabled));
}

void report_unmarked(const NodeFacts& node, Findings& out) {
  if (node.probe.found.may_be_stranger())
    return out.add(Severity::warning, "guard-unmarked", node, std::string(core::kUnconfirmedServer),
                   std::string(core::kUnconfirmedRemedy));
  if (node.probe.lacks_tables)
    return out.add(
        Severity::warning, "guard-unmarked", node,
        "the redlock tables do not exist: the first client will create them, and the node will then be "
        "quarantined",
        "check the URL; for a new deployment, either run 'redlock init' or apply the SQL from 'redlock init "
        "--print-sql'");
  out.add(Severity::warning, "guard-unmarked", node,
          "the node is new or has lost its data, and will be quarantined on first use",
          "run 'redlock init', which starts the quarantine and waits for its end. For development only, add "
          "dev=true");
}

void report_evicting(const NodeFacts& node, Findings& out) {
  const core::EvictionAdvice& advice = core::why_evicting(node.probe.found);
  out.add(Severity::error, "evicting", node, std::string(advice.problem) + "; its vote does not count",
          std::string(advice.remedy) + "; then wait for the node's quarantine to end");
}

void report_quarantine(const NodeFacts& node, Findings& out) {
  const auto add = [&](Severity severity, const char* id, std::string what, std::string remedy) {
    if (!out.majority_votes) what += "; no lock can be granted until a majority of the nodes votes";
    remedy.insert(0, out.majority_votes ? "no action needed; " : "wait; ");
    if (!core::has_evicted(node.probe.found)) return out.add(severity, id, node, what, remedy);
    out.add(severity, id, node, what + "; " + std::string(core::kEvicted.problem),
            std::string(core::kEvicted.remedy));
  };
  if (node.probe.state == GuardState::settling)
    return add(Severity::note, "settling", "the node is settling (quarantined) and cannot vote yet",
               "'redlock status' shows the remaining time");
  add(Severity::warning, "guard-changed",
      "the node was restarted, promoted or left by its replicas, or may have evicted keys; it will be "
      "quarantined on next use",
      "the node will vote again after its quarantine");
}

const char* consequence(const NodeProbe& probe) {
  return probe.stops_clients ? "; no client can acquire locks" : "; its vote does not count";
}

void check_lock_permissions(const NodeFacts& node, Findings& out) {
  if (!node.missing_grants.empty())
    out.add(Severity::error, "missing-privileges", node,
            "the user lacks the privileges required to acquire locks", node.missing_grants);
  if (node.lacks_adoption_keys)  // a note, since most deployments never adopt a lease
    out.add(Severity::note, "adoption-keys", node,
            "the user may not access the keys redlock:adoption:*, so it cannot adopt leases",
            "add ~redlock:adoption:* to the user's permissions (ACL)");
  if (!node.limited_keys.empty())
    out.add(Severity::note, "limited-user", node,
            "the user may access only some of the keys " + printable(node.limited_keys) + ", or none",
            "if locks are denied, check the key patterns in the user's permissions (ACL)");
}

}  // namespace

// ---- does the node vote? ---------------------------------------------------------------------------------

void check_state(const NodeFacts& node, Findings& out) {
  const NodeProbe& probe = node.probe;
  check_lock_permissions(node, out);
  if (!node.table_conflict.empty()) {
    if (probe.lacks_tables)
      return out.add(Severity::error, "refused", node, node.table_conflict,
                     remedy_of_refusal(probe, out.options.guard.enabled));
    out.add(Severity::warning, "ambiguous-tables", node, node.table_conflict,
            "add ?search_path=SCHEMA to the URL of every client");
  }
  if (!probe.successor.empty() &&
      (probe.state == GuardState::not_listed || probe.state == GuardState::unreachable))
    return out.add(Severity::warning, "leaving", node, "the node is being replaced by " + probe.successor,
                   "wait for 'redlock replace' to finish; if it was interrupted, run: redlock replace " +
                       options::shell_quoted(probe.node) + ' ' + options::shell_quoted(probe.successor));
  if (probe.unlisted) {
    const bool silent = probe.state == GuardState::unreachable;
    return out.add(
        probe.too_few_listed ? Severity::error : Severity::warning, "not-listed", node,
        (silent ? "the node is unreachable but not needed: " : "the node does not vote: ") + probe.list_text,
        probe.joins ? "wait for 'redlock replace' to finish"
                    : "update your node list to match the voting nodes");
  }
  switch (probe.state) {
    case GuardState::unreachable:
      return out.add(Severity::error, "unreachable", node, message_of(probe.cause, probe.text),
                     "start the server, or check the network connection to it");
    case GuardState::refused:
      return report_refusal(node, out);
    case GuardState::same_server:
      return out.add(Severity::error, "same-server", node, probe.text + consequence(probe),
                     "list each server only once");
    case GuardState::replica:
      if (probe.database)
        return out.add(Severity::error, "replica", node,
                       "the node is a replica or is read-only, so it cannot vote",
                       "use the primary server, or promote this one and wait for its quarantine to end");
      return out.add(Severity::error, "replica", node, "the node is a replica, so it cannot vote",
                     "use the master; only if that is off for good, promote this replica (REPLICAOF NO ONE) "
                     "and wait for its quarantine to end");
    case GuardState::mismatched:
      if (!probe.conversion_advice.empty())
        return out.add(Severity::error, "guard-mismatch", node, "a development client cannot use this node",
                       probe.conversion_advice);
      return out.add(
          Severity::error, "guard-mismatch", node,
          mismatch_text(probe, settings_of(out.options)) + consequence(probe),
          "check the node's address, and use the same node list, max_ttl and deployment name on "
          "all clients. If most nodes have this client's settings, run redlock init --heal NODE. To change "
          "the settings on all nodes, run redlock init --reconfigure");
    case GuardState::evicting:
      return report_evicting(node, out);
    case GuardState::unmarked:
      return report_unmarked(node, out);
    case GuardState::changed:
    case GuardState::settling:
      return report_quarantine(node, out);
    case GuardState::not_listed:  // reported above
    case GuardState::ready:
    case GuardState::off:
      return;
  }
}

// ---- can the node lose locks? ----------------------------------------------------------------------------

void check_eviction(const NodeFacts& node, Findings& out) {
  const core::Verification& found = node.probe.found;
  const bool evicts_unguarded =
      found.evicts && out.mode == options::Mode::unguarded && node.probe.missing.empty();
  if (!evicts_unguarded && (found.evicts || found.eviction == core::Eviction::none)) return;
  std::string what = "the node's maxmemory-policy evicts locks when memory is full: ";
  if (!out.options.guard.enabled)
    return out.add(Severity::error, "evicting", node,
                   what + "without the guard, two clients can then hold the same lock",
                   "set maxmemory-policy noeviction");
  what += "any eviction puts the node in quarantine, so it grants no locks while memory stays full";
  if (found.eviction == core::Eviction::counted)
    what += "; an eviction goes undetected if the server's statistics are reset before a client reads them";
  out.add(Severity::warning, "may-evict", node, what, "set maxmemory-policy noeviction");
}

void check_memory_usage(const NodeFacts& node, Findings& out) {
  constexpr double kWarningRatio = 0.8;  // as in the alert RedlockNodeMemory
  const double usage = node.probe.memory_usage.value_or(0);
  if (usage < kWarningRatio || node.probe.write_error.cause == Cause::out_of_memory) return;
  out.add(Severity::warning, "low-memory", node,
          "the node uses " + std::to_string(static_cast<int>(100 * usage)) +
              "% of its maxmemory; once it is full, it refuses or evicts locks",
          remedy_of_write_error(Cause::out_of_memory));
}

void check_hidden_replication(const NodeFacts& node, Findings& out) {
  if (!out.options.guard.enabled || node.probe.found.reading.history != core::kHiddenHistory) return;
  out.add(Severity::warning, "replication-hidden", node,
          "the node's INFO output hides the replication state, as on Azure Cache for Redis. Restarts and "
          "failovers to another process are still detected. However, data loss goes undetected if the server "
          "is demoted, receives older data and is promoted again before any client notices",
          "use three or five independent instances, or a database");
}

void check_backlog(const NodeFacts& node, Findings& out) {
  const auto seconds = parse_number<std::int64_t>(node.setting("repl-backlog-ttl"));
  if (!seconds || *seconds == 0 || std::chrono::seconds{*seconds} >= out.options.max_ttl) return;
  out.add(Severity::warning, "backlog-ttl", node,
          "repl-backlog-ttl is " + std::to_string(*seconds) + "s, shorter than max_ttl (" +
              format_duration(out.options.max_ttl) +
              "): a promotion could go undetected, letting the node vote without being quarantined",
          out.options.max_ttl <= std::chrono::hours{1} ? "set repl-backlog-ttl 3600"
                                                       : "set repl-backlog-ttl 0, which means no limit");
}

void check_persistence(const NodeFacts& node, Findings& out) {
  if (node.skips_transactions)
    out.add(
        Severity::warning, "aof-replay", node,
        "the default user cannot write, so Redis skips transactions when it loads the append-only file; a "
        "restart can then lose locks that last longer than max_ttl",
        "give the default user full permissions, but disable its login: user default off ~* +@all");
  const std::string append = node.setting("appendonly"), sync = node.setting("appendfsync");
  if (append.empty() || (append == "yes" && sync == "always")) return;
  const std::string what =
      append == "yes" ? "the node may lose recently granted locks if it restarts (appendfsync " + sync + ")"
                      : "the node loses all its locks if it restarts (appendonly " + append + ")";
  if (out.options.guard.enabled && out.has_long_locks)
    out.add(Severity::note, "persistence", node,
            what + "; the quarantine protects ordinary locks, but not the stored long locks",
            "do not restart the node until the long locks have ended");
  else if (out.options.guard.enabled)
    out.add(
        Severity::note, "persistence", node,
        what +
            "; this is safe because a restarted node is quarantined and grants no new locks for at least " +
            out.settle_text(),
        "no action needed");
  else
    out.add(Severity::error, "persistence", node, what + "; without the guard, a lock can be granted twice",
            "enable the guard, or set appendonly yes and appendfsync always");
}

}  // namespace redlock::admin
