#include "admin/doctor/doctor_facts.h"

#include <cstddef>
#include <utility>

#include "admin/doctor/redis_facts.h"

namespace redlock::admin {

std::vector<NodeFacts> gather_facts(const ClientOptions& options, OneShot& shot, const DoctorOptions& call) {
  auto probes = probe_nodes(shot, options);
  std::vector<NodeFacts> nodes(probes.size());
  std::vector<bool> known;
  for (std::size_t i = 0; i < probes.size(); ++i) {
    known.push_back(probes[i].known());
    nodes[i].probe = std::move(probes[i]);
  }
  const auto clocks = read_clocks_of_nodes(shot, known);
  auto scans = scan_locks(shot, options, known);
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    nodes[i].clock = clocks[i];
    nodes[i].scan = std::move(scans[i]);
  }
  add_redis_facts(options, shot, call, nodes);
  return nodes;
}

}  // namespace redlock::admin
