// Checks for `redlock doctor`: does a node vote, and can it lose locks? A node loses locks if it restarts
// without saved data, or if a replica that lacks them takes its place. If the guard prevents harm from the
// loss, the finding says so.
#include "admin/doctor/doctor_checks.h"

#include "redis/info.h"

namespace redlock::admin {
namespace {

using redis::info_field;
using redis::parse_number;

// Suggests a remedy for a node that answered with an error, or with incomplete information.
std::string remedy_of_refusal(const NodeProbe& probe, bool guarded) {
  if (probe.database) return "see whether the URL names an existing database, whose tables the user may use";
  switch (probe.cause) {
    case Cause::max_clients:
      return "end some clients, since it lets in nobody now; then raise maxclients, or see who keeps so many "
             "connections open (CLIENT LIST)";
    case Cause::loading:
      return guarded ? "nothing; it can be used when that has ended and it has settled"
                     : "nothing; it can be used when that has ended";
    case Cause::authentication:
    case Cause::permission:
      return "check the password and the rights of the user (docs/operate/acl.md)";
    default:
      return "see whether it is a Redis or Valkey master of its own, in no cluster "
             "(docs/reference/compatibility.md)";
  }
}

const char* consequence(const NodeProbe& probe) {
  return probe.stops_clients ? "; no client gets a lock" : "; this costs one vote";
}

}  // namespace

// ---- does the node vote? ---------------------------------------------------------------------------------

void check_state(const NodeFacts& node, Findings& out) {
  const NodeProbe& probe = node.probe;
  if (!probe.successor.empty() &&
      (probe.state == GuardState::not_listed || probe.state == GuardState::unreachable))
    return out.add(Severity::warning, "leaving", node, "it is being replaced by " + probe.successor,
                   "wait for redlock replace; if nobody runs it any more: redlock replace " + probe.node +
                       ' ' + probe.successor);
  if (probe.unlisted) {
    const bool silent = probe.state == GuardState::unreachable;
    return out.add(probe.too_few_listed ? Severity::error : Severity::warning, "not-listed", node,
                   (silent ? "it does not answer, and need not: " : "it does not vote: ") + probe.list_text,
                   probe.joins ? "wait for redlock replace" : "name these nodes in the settings");
  }
  switch (probe.state) {
    case GuardState::unreachable:
      return out.add(Severity::error, "unreachable", node, message_of(probe.cause, probe.text),
                     "start it, or see why it cannot be reached from here");
    case GuardState::refused:
      if (!probe.missing.empty())
        return out.add(Severity::error, "refused", node, core::missing_in_words(probe.missing),
                       std::string(core::kMissingRemedy));
      if (!probe.full.empty())
        return out.add(Severity::error, "refused", node, probe.full,
                       "raise maxmemory there, or delete what else it keeps");
      return out.add(Severity::error, "refused", node, message_of(probe.cause, probe.text),
                     remedy_of_refusal(probe, out.options.guard.enabled));
    case GuardState::same_server:
      return out.add(Severity::error, "same-server", node, probe.text + consequence(probe),
                     "name each server once");
    case GuardState::replica:
      if (probe.database)
        return out.add(Severity::error, "replica", node, "it is a replica, or read-only, and does not vote",
                       "name the primary server, or promote this one; it settles then");
      return out.add(Severity::error, "replica", node, "it is a replica, which does not vote",
                     "name its master, or promote it (REPLICAOF NO ONE); it settles then");
    case GuardState::mismatched:
      return out.add(Severity::error, "guard-mismatch", node,
                     mismatch_text(probe, settings_of(out.options)) + consequence(probe),
                     "check that its address leads to the right server, and "
                     "give all clients the same nodes, max_ttl and deployment; if most nodes have ours: "
                     "redlock init --heal NODE; to change them for all: redlock init --reconfigure");
    case GuardState::evicting:
      return out.add(Severity::error, "evicting", node,
                     "it may evict locks undetected (maxmemory-policy is allkeys-*, or volatile-* before "
                     "version 7); its vote does not count",
                     "set maxmemory-policy noeviction; it settles then");
    case GuardState::unmarked:
      if (probe.lacks_tables)
        return out.add(
            Severity::warning, "guard-unmarked", node,
            "there are no tables of redlock: the first client makes them, and lets it settle",
            "check the URL; a new deployment: redlock init, or the statements of redlock init --print-sql");
      return out.add(Severity::warning, "guard-unmarked", node,
                     "it is new, or was emptied: the first client makes it settle",
                     "a new deployment: redlock init; otherwise wait for it to settle");
    case GuardState::changed:
      return out.add(
          Severity::warning, "guard-changed", node,
          "it was restarted or promoted, or may have evicted keys: the next client makes it settle",
          "nothing; it votes again after settling");
    case GuardState::settling:
      return out.add(Severity::note, "settling", node, "it settles and does not vote yet",
                     "nothing; redlock status says for how long");
    case GuardState::not_listed:  // reported above
    case GuardState::ready:
    case GuardState::off:
      return;
  }
}

// ---- can the node lose locks? ----------------------------------------------------------------------------

void check_eviction(const NodeFacts& node, Findings& out) {
  const core::Verification& found = node.probe.found;
  if (found.evicts || found.eviction == core::Eviction::none) return;
  std::string what = "its maxmemory-policy evicts locks when memory is full: ";
  if (!out.options.guard.enabled)
    return out.add(Severity::error, "evicting", node,
                   what + "without the guard, two clients can then hold one lock",
                   "set maxmemory-policy noeviction");
  what += "any eviction makes it settle, so a full server grants no locks";
  if (found.eviction == core::Eviction::counted)
    what += "; an eviction goes undetected if the statistics are reset before a client sees it";
  out.add(Severity::warning, "may-evict", node, what, "set maxmemory-policy noeviction");
}

void check_hidden_replication(const NodeFacts& node, Findings& out) {
  if (!out.options.guard.enabled || node.probe.found.reading.history != core::kHiddenHistory) return;
  out.add(
      Severity::warning, "replication-hidden", node,
      "its INFO hides replication, as on Azure Cache for Redis. Restarts and failovers to another process "
      "are detected. It goes undetected if the same process is demoted, gets older data and is promoted "
      "again while no client sees it",
      "use three or five independent instances, or a database (docs/operate/managed.md)");
}

void check_replicas(const NodeFacts& node, Findings& out) {
  const std::string_view info = node.probe.replication;
  const int replicas = parse_number<int>(info_field(info, "connected_slaves")).value_or(0);
  if (replicas == 0 || node.probe.found.reading.ownership) return;  // in a cluster, the other masters tell
  const auto grace = out.options.guard.grace;
  if (!node.config.empty()) {
    const auto least = parse_number<int>(node.setting("min-replicas-to-write")).value_or(0);
    const auto lag = parse_number<int>(node.setting("min-replicas-max-lag")).value_or(0);
    if (least == 0 || lag == 0)
      out.add(
          Severity::warning, "replicas-unbound", node,
          "it has replicas, and goes on serving without them: cut off, it gives locks beside a replica that "
          "was promoted in its place",
          "set min-replicas-to-write 1 and min-replicas-max-lag 10, or have no replicas");
    else if (std::chrono::seconds{lag + 2} > grace)
      out.add(Severity::warning, "grace-short", node,
              "min-replicas-max-lag is " + std::to_string(lag) + "s, so a former master may go on for " +
                  std::to_string(lag + 2) + "s; the guard's grace is " + format_duration(grace),
              "give all clients a grace (--guard-grace) of " + std::to_string(lag + 2) +
                  "s, or lower min-replicas-max-lag");
  }
  const Product& product = node.probe.product;
  if (product.name == "redis" && read_version(product.version) < Version{{6, 2, 7}})
    out.add(Severity::warning, "replicas-unbound", node,
            product.label() +
                " lets scripts write in spite of min-replicas-to-write: cut off, it goes on extending locks "
                "beside a replica that was promoted in its place",
            "take 6.2.7 or newer, or have no replicas");
  for (int i = 0; i < replicas; ++i) {
    const auto line = info_field(info, "slave" + std::to_string(i));
    const auto at = line.find("lag=");
    if (at == std::string_view::npos) continue;
    const auto digits = line.substr(at + 4, line.find_first_not_of("0123456789", at + 4) - at - 4);
    if (std::chrono::seconds{parse_number<int>(digits).value_or(0)} > grace)
      out.add(Severity::warning, "replica-lag", node,
              "a replica is further behind than the guard's grace of " + format_duration(grace),
              "do not promote it; see what holds it up");
  }
}

void check_backlog(const NodeFacts& node, Findings& out) {
  const auto seconds = parse_number<std::int64_t>(node.setting("repl-backlog-ttl"));
  if (!seconds || *seconds == 0 || std::chrono::seconds{*seconds} >= out.options.max_ttl) return;
  out.add(Severity::warning, "backlog-ttl", node,
          "repl-backlog-ttl is " + std::to_string(*seconds) + "s, shorter than max_ttl (" +
              format_duration(out.options.max_ttl) +
              "): then it forgets that it was a replica, and could vote without having settled",
          "set repl-backlog-ttl 3600");
}

void check_persistence(const NodeFacts& node, Findings& out) {
  const std::string append = node.setting("appendonly"), sync = node.setting("appendfsync");
  if (append.empty() || (append == "yes" && sync == "always")) return;
  const std::string what =
      append == "yes" ? "a restart may lose the last locks that it granted (appendfsync " + sync + ")"
                      : "a restart loses every lock that it granted (appendonly " + append + ")";
  if (out.options.guard.enabled)
    out.add(Severity::note, "persistence", node,
            what + "; the guard makes that safe: after any restart it grants no new lock for " +
                out.settle_text(),
            "nothing; holders keep their leases if it is back within about half their ttl");
  else
    out.add(Severity::error, "persistence", node, what + "; without the guard two can hold one lock then",
            "use the guard, or set appendonly yes and appendfsync always");
}

}  // namespace redlock::admin
