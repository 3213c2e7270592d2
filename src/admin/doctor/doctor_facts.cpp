#include "admin/doctor/doctor_facts.h"

#include <cstddef>
#include <utility>

#include "admin/access/database_checks.h"
#include "admin/access/node_admin.h"
#include "admin/access/write_check.h"
#include "admin/doctor/redis_facts.h"
#include "admin/doctor/replica_facts.h"
#include "admin/locks/long_locks.h"

namespace redlock::admin {

std::vector<NodeFacts> gather_facts(const ClientOptions& options, OneShot& shot, const DoctorOptions& call) {
  auto probes = probe_nodes(shot, options);
  std::vector<NodeFacts> nodes(probes.size());
  std::vector<bool> known;
  for (std::size_t i = 0; i < probes.size(); ++i) {
    known.push_back(probes[i].known());
    nodes[i].probe = probes[i];
  }
  const auto clocks = read_clocks_of_nodes(shot, known);
  auto scans = scan_locks(shot, options, known);
  auto grants = shot.ask_all<std::string>([&](std::size_t i, auto done) {
    if (known[i]) return shot.node(i).missing_grants(std::move(done));
    const NodeUrl& url = shot.engine().urls()[i];
    const bool needs_grants =
        url.is_database() && url.transport != NodeUrl::Transport::sqlite && !url.session_locks;
    done(needs_grants && nodes[i].probe.cause == Cause::permission ? full_grant(url) : "");
  });
  auto conflicts = shot.ask_all<std::string>([&](std::size_t i, auto done) {
    known[i] ? shot.node(i).table_conflict(std::move(done)) : done(std::string());
  });
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    nodes[i].table_conflict = std::move(conflicts[i]);
    nodes[i].missing_grants = std::move(grants[i]);
    nodes[i].clock = clocks[i];
    nodes[i].scan = std::move(scans[i]);
  }
  add_redis_facts(options, shot, call, nodes);
  add_replica_facts(options, shot, nodes);
  check_writes(shot, options, core::NodeSet::first(static_cast<int>(probes.size())), probes);
  const MissingCopies missing = count_missing_copies(shot, probes, options.max_ttl);
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    nodes[i].probe = std::move(probes[i]);
    nodes[i].missing_long_locks = missing.locks[i];
    nodes[i].has_agent = missing.has_agent;
  }
  return nodes;
}

}  // namespace redlock::admin
