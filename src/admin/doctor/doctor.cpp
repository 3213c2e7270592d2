// The library's part of `redlock doctor`: reads facts from the nodes, then checks them.
#include <algorithm>
#include <cstddef>
#include <utility>

#include "admin/access/node_admin.h"
#include "admin/doctor/doctor_checks.h"
#include "admin/doctor/maintenance.h"
#include "admin/locks/long_locks.h"
#include "lock/config/node_url_list.h"
#include "redlock/guard_admin.h"

namespace redlock::admin {

std::vector<NodeFacts> gather_facts(const ClientOptions& options, OneShot& shot, const DoctorOptions& call) {
  auto probes = probe_nodes(shot, options);
  const auto clocks = read_clocks_of_nodes(shot, probes);
  auto scans = scan_locks(shot, options, probes);
  auto grants = shot.ask_all<std::string>(
      [&](std::size_t i, auto done) { shot.node(i).missing_grants(probes[i], std::move(done)); });
  auto conflicts = shot.ask_all<std::string>([&](std::size_t i, auto done) {
    probes[i].known() ? shot.node(i).table_conflict(std::move(done)) : done(std::string());
  });
  std::vector<NodeFacts> nodes(probes.size());
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    nodes[i].probe = probes[i];
    nodes[i].table_conflict = std::move(conflicts[i]);
    nodes[i].missing_grants = std::move(grants[i]);
    nodes[i].clock = clocks[i];
    nodes[i].scan = std::move(scans[i]);
  }
  add_redis_facts(options, shot, call, nodes);
  find_other_databases(options, shot, nodes);
  add_replica_facts(options, shot, nodes);
  nodes.front().long_locks = find_long_locks(shot, probes, options);
  check_writes(shot, options, core::NodeSet::first(static_cast<int>(probes.size())), probes);
  for (std::size_t i = 0; i < nodes.size(); ++i) nodes[i].probe = std::move(probes[i]);
  return nodes;
}

std::vector<Finding> run_checks(const ClientOptions& options, const std::vector<NodeFacts>& nodes) {
  Findings out(options);
  const auto votes = [](const NodeFacts& node) {
    return node.probe.state == GuardState::ready || node.probe.state == GuardState::off;
  };
  out.majority_votes = std::ranges::count_if(nodes, votes) > std::ssize(nodes) / 2;
  out.has_long_locks = has_long_locks(nodes);
  check_options(out);
  if (out.mode == options::Mode::development) {  // redundancy and durability do not matter there
    for (const NodeFacts& node : nodes)
      for (const auto check : {check_state, check_memory_usage, check_keys}) check(node, out);
    return out.sorted();
  }
  for (const NodeFacts& node : nodes)
    for (const auto check :
         {check_state, check_eviction, check_memory_usage, check_hidden_replication, check_replicas,
          check_backlog, check_persistence, check_distance, check_connections, check_certificate,
          check_access, check_keys, check_version, check_unknown})
      check(node, out);
  for (const NodeFacts& node : nodes) check_long_locks(node, out);
  check_client_certificate(out);
  check_clocks(nodes, out);
  check_fencing(nodes, out);
  check_hosts(nodes, out);
  check_slots(nodes, out);
  check_lock_space(nodes, out);
  check_versions(nodes, out);
  return out.sorted();
}

expected<Diagnosis, Error> diagnose(const ClientOptions& given, const DoctorOptions& call) {
  const ClientOptions options = options::with_split_nodes(given);
  auto shot = OneShot::open_read_only(options);
  if (!shot) return unexpected<Error>(std::move(shot.error()));
  const auto nodes = gather_facts(options, *shot, call);
  return Diagnosis{run_checks(options, nodes), forecast(options, nodes)};
}

expected<std::vector<Finding>, Error> doctor(const ClientOptions& options, const DoctorOptions& call) {
  return diagnose(options, call).map([](Diagnosis&& found) { return std::move(found.findings); });
}

std::string_view to_string(Severity severity) {
  switch (severity) {
    case Severity::note:
      return "note";
    case Severity::warning:
      return "warning";
    case Severity::error:
      return "error";
  }
  return "?";
}

}  // namespace redlock::admin
