// Checks for `redlock doctor`: the list of nodes, and the versions of the servers.
#include "admin/doctor/doctor_checks.h"

#include <cstddef>
#include <string_view>

#include "admin/doctor/vulnerabilities.h"
#include "admin/locks/long_locks.h"
#include "lock/redis/info.h"
#include "redlock/name.h"
#include "redlock/node_url.h"

namespace redlock::admin {
namespace {

using redis::parse_number;

std::string list(const std::vector<std::string_view>& names) {
  std::string text;
  for (const std::string_view name : names) (text += text.empty() ? "" : ", ") += name;
  return text;
}

bool speaks_tls(const Findings& out, const NodeFacts& node) {
  return std::ranges::any_of(out.urls,
                             [&](const NodeUrl& url) { return url.tls && url.label() == node.probe.node; });
}

// Reports known vulnerabilities of the server's version. Linux distributions fix vulnerabilities without
// changing the version number. So for a version that they ship, the finding is only a note: the vulnerability
// may be fixed.
void check_vulnerabilities(const NodeFacts& node, Via via, const std::string& what, Findings& out) {
  const Product& product = node.probe.product;
  const auto vulnerabilities = known_vulnerabilities(product, via);
  if (vulnerabilities.empty()) return;
  const std::string text = product.label() + ": " + what + " (" + list(vulnerabilities) + ")";
  if (!is_shipped_by_distributions(product))
    return out.add(Severity::warning, "version-faulty", node, text,
                   "upgrade to the latest patch release of a maintained version");
  out.add(
      Severity::note, "version-faulty", node,
      text +
          ", unless the fix was backported (Debian and Ubuntu backport fixes without changing the version)",
      "check for the fix on that host: cd /usr/share/doc/" + product.name + "-server && zgrep " +
          std::string(vulnerabilities.back()) + " changelog.Debian.gz");
}

}  // namespace

void check_long_locks(const NodeFacts& node, Findings& out) {
  const LongLocks& locks = node.long_locks;
  if (locks.count > 0)
    out.add(
        Severity::warning, "long-locks",
        "the nodes store " + long_locks_text(locks) +
            "; such locks outlast the quarantine, so they could be granted twice if nodes lose their data",
        "before you restart or replace a node, " + std::string(kLongLockCure));
  if (!locks.error.empty())
    out.add(
        Severity::note, "long-locks-unknown", "could not check for long locks on " + locks.error,
        "the user that doctor connects as must be able to read redlock:index1:* and the keys listed there");
}

void check_options(Findings& out) {
  const auto n = out.options.nodes.size();
  if (out.mode == options::Mode::development)
    return out.add(Severity::warning, "dev-mode", std::string(options::kDevelopmentWarning),
                   "in production, remove dev=true");
  if (!out.options.guard.enabled)
    out.add(Severity::warning, "guard-off",
            "the guard is disabled: if a node loses data, two clients can hold the same lock",
            out.mode == options::Mode::unguarded ? "remove guard=off if the servers support the guard"
                                                 : "remove --no-guard");
  // A single database needs no warning: it is a common setup, and it stores commits durably.
  const bool is_one_database = n == 1 && out.urls[0].is_database();
  if (n < 3 && !is_one_database)
    out.add(Severity::warning, "few-nodes",
            n == 1 ? "there is only one node: no locks can be acquired while it is down"
                   : "there are only two nodes: no locks can be acquired while either is down",
            "use three or five nodes");
  else if (n > 2 && n % 2 == 0)
    out.add(Severity::warning, "even-number",
            std::to_string(n) + " nodes tolerate no more failures than " + std::to_string(n - 1) + " nodes",
            "use an odd number of nodes");
  if (!out.options.tls.verify)
    out.add(Severity::warning, "tls-unverified",
            "certificates are not verified: an attacker can impersonate a node and read the password",
            "specify the CA with --tls-ca and remove --tls-no-verify");
}

void check_hosts(const std::vector<NodeFacts>& nodes, Findings& out) {
  // Find nodes on the same host, because they fail together. A URL with Sentinels names the master, but not
  // the master's host. So compare the names of such masters instead.
  const auto host = [&](std::size_t i) {
    const NodeUrl& url = out.urls[i];
    if (url.transport == NodeUrl::Transport::sentinel || url.transport == NodeUrl::Transport::cluster)
      return url.label();
    const bool remote = url.transport == NodeUrl::Transport::tcp || url.is_database();
    return remote && !url.host.empty() && url.host.front() != '/' ? url.host : std::string("localhost");
  };
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    bool shared = false;
    for (std::size_t j = 0; j < nodes.size(); ++j) shared = shared || (i != j && host(i) == host(j));
    if (shared)
      out.add(Severity::warning, "same-host", nodes[i],
              "several nodes are on " + printable(host(i)) + " and would fail together",
              "run each node on a separate machine");
  }
}

void check_slots(const std::vector<NodeFacts>& nodes, Findings& out) {
  for (const NodeFacts& node : nodes) {
    if (!node.probe.known() || !node.probe.found.reading.ownership) continue;
    const auto is_colocated = [&](const NodeFacts& other) {
      return &other != &node && other.probe.run_id == node.probe.run_id;
    };
    if (std::any_of(nodes.begin(), nodes.end(), is_colocated))
      out.add(Severity::warning, "same-master", node, "several slots share a master and would fail together",
              "move one of these slots to another master; for a new deployment, run 'redlock slots' to find "
              "slots on different masters");
    if (nodes.size() > 1 && node.setting("cluster-require-full-coverage") == "yes")
      out.add(Severity::warning, "full-coverage", node,
              "the whole cluster becomes unavailable when one master fails",
              "set cluster-require-full-coverage no on every member");
  }
}

void check_version(const NodeFacts& node, Findings& out) {
  if (!node.probe.known()) return;
  const Product& product = node.probe.product;
  const Version version = read_version(product.version);
  const bool is_redis = product.name == "redis";
  if (is_redis && version < Version{{6, 2, 0}})
    out.add(Severity::warning, "version-old", node,
            "version " + product.version + " is older than 6.2 and no longer receives fixes",
            "upgrade to a maintained version");
  if (product.preview)
    out.add(Severity::warning, "version-faulty", node,
            product.label() + " is a release candidate or a development build", "use a stable release");
  check_vulnerabilities(node, Via::script,
                        "any user who is allowed to acquire locks can use a script to take over the server",
                        out);
  if (speaks_tls(out, node))
    check_vulnerabilities(node, Via::tls, "a client can take over the server through its TLS port", out);
  // Before Redis 7.0, a server with I/O threads could grant a lock before storing it on disk. This happened
  // even with `appendfsync always`. After a crash, the server had forgotten the lock.
  const bool threaded = parse_number<int>(node.setting("io-threads")).value_or(1) > 1;
  if (is_redis && threaded && version < Version{{7, 0, 0}} && node.setting("appendfsync") == "always")
    out.add(Severity::warning, "version-faulty", node,
            "version " + product.version +
                ": when I/O threads are enabled, a lock may be granted before it is written to disk, even "
                "with 'appendfsync always'",
            "set io-threads 1, or upgrade to 7.0 or later");
}

void check_versions(const std::vector<NodeFacts>& nodes, Findings& out) {
  std::string first;
  for (const NodeFacts& node : nodes) {
    if (!node.probe.known()) continue;
    const std::string version = node.probe.product.label();
    if (first.empty()) first = version;
    if (version == first) continue;
    return out.add(Severity::warning, "versions-differ", node,
                   "this node runs " + version + ", but others run " + first,
                   "run the same version on all nodes, except during an upgrade");
  }
}

}  // namespace redlock::admin
