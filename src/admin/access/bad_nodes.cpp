#include "admin/access/bad_nodes.h"

#include <algorithm>

#include "lock/core/guard/marks.h"

namespace redlock::admin {
namespace {

// Whether the server's copy of the list says that it is the node that was first listed under this name.
bool answers_to(const NodeProbe& probe, const std::string& name) {
  const auto copy = core::parse_voters(probe.found.voters.value_or(""));
  return copy && copy->place && copy->list.nodes[*copy->place].names.front() == name;
}

}  // namespace

void find_aliases(std::vector<NodeProbe>& probes, const std::vector<std::string>& names, bool guarded) {
  const auto rank = [&](std::size_t i) { return answers_to(probes[i], names[i]) ? i : probes.size() + i; };
  core::NodeSet duplicates;
  core::NodeSet aliases;
  for (std::size_t i = 0; i < probes.size(); ++i) {
    for (std::size_t other = 0; other < probes.size(); ++other) {
      const core::ServerId server = probes[i].found.server;
      if (other == i || !probes[i].known() || !probes[other].known()) continue;
      if (!server.known() || server != probes[other].found.server) continue;
      probes[i].same_as = probes[other].node;
      duplicates.add(core::node_at(static_cast<int>(i)));
      if (rank(other) < rank(i)) aliases.add(core::node_at(static_cast<int>(i)));
    }
  }
  const bool refused = !guarded || static_cast<std::size_t>(aliases.count()) * 2 >= probes.size();
  (refused ? duplicates : aliases).each([&](core::Node node) {
    NodeProbe& probe = probes[static_cast<std::size_t>(core::index(node))];
    probe.state = GuardState::same_server;
    probe.text = "this address points to the same server as " + probe.same_as;
    probe.stops_clients = refused;
  });
}

void weigh_mismatches(std::vector<NodeProbe>& probes, const core::DeploymentSettings& ours,
                      const core::Voters& voters) {
  core::Marks marks(ours);
  for (std::size_t i = 0; i < probes.size(); ++i) {
    const NodeProbe& probe = probes[i];
    if (probe.unguarded) continue;
    // A node that does not answer is no help with a repair, just like an empty one.
    core::Verification found =
        probe.known() && probe.state != GuardState::same_server ? probe.found : core::Verification{};
    found.reading.sent = {};
    marks.verified(core::node_at(static_cast<int>(i)), found, probe.state == GuardState::ready);
  }
  const bool refused = marks.decide(voters, false) == core::Marks::Decision::refuse;
  const core::NodeSet repairable = marks.to_repair(voters, {});
  const core::NodeSet culprits = marks.conflicts().empty() ? marks.corrupt() : marks.conflicts();
  culprits.each([&](core::Node node) {
    NodeProbe& probe = probes[static_cast<std::size_t>(core::index(node))];
    probe.repairable = repairable.has(node);
    probe.stops_clients = refused && !probe.repairable;
  });
}

}  // namespace redlock::admin
