// The checks of `redlock doctor`. Each one examines the facts that were read from the nodes, and adds its
// findings to a list. A healthy deployment, such as the one in docs/operate/redis.md, has at most one kind of
// finding. This is a note that a server's version number does not show whether a known vulnerability is
// fixed.
#pragma once

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "admin/doctor/doctor_facts.h"
#include "lock/config/node_mode.h"
#include "lock/core/base/duration_text.h"
#include "redlock/duration.h"
#include "redlock/node_url.h"

namespace redlock::admin {

class Findings {
 public:
  explicit Findings(const ClientOptions& client) : options(client) {
    for (const std::string& node : client.nodes) urls.push_back(parse_node_url(node).value_or(NodeUrl{}));
  }

  void add(Severity severity, std::string id, const NodeFacts& node, std::string what, std::string remedy) {
    put({std::move(id), severity, {node.probe.node}, std::move(what), std::move(remedy)});
  }
  void add(Severity severity, std::string id, std::string what, std::string remedy) {
    put({std::move(id), severity, {}, std::move(what), std::move(remedy)});
  }
  std::vector<Finding> sorted() {
    std::stable_sort(found_.begin(), found_.end(),
                     [](const Finding& a, const Finding& b) { return a.severity > b.severity; });
    return std::move(found_);
  }
  [[nodiscard]] std::string settle_text() const {
    return core::duration_text(core::settle_time(options.max_ttl, core::Millis{0}));
  }

  const ClientOptions& options;
  std::vector<NodeUrl> urls;
  const options::Mode mode = options::mode_of(options);
  bool majority_votes = true;
  bool has_long_locks = false;

 private:
  void put(Finding finding) {
    for (Finding& other : found_) {
      if (other.id != finding.id || other.what != finding.what || other.severity != finding.severity ||
          other.nodes.empty() || finding.nodes.empty())
        continue;
      other.nodes.push_back(std::move(finding.nodes.front()));
      return;
    }
    found_.push_back(std::move(finding));
  }

  std::vector<Finding> found_;
};

// In doctor_memory.cpp: does the node vote, and can it lose locks in a restart or a failover?
void check_state(const NodeFacts& node, Findings& out);
void check_eviction(const NodeFacts& node, Findings& out);
void check_memory_usage(const NodeFacts& node, Findings& out);
void check_hidden_replication(const NodeFacts& node, Findings& out);
void check_backlog(const NodeFacts& node, Findings& out);
void check_persistence(const NodeFacts& node, Findings& out);

// In doctor_replicas.cpp: does a master have the replicas that it needs?
void check_replicas(const NodeFacts& node, Findings& out);

// In doctor_environment.cpp: clocks, round trips, permissions, and keys.
void check_clocks(const std::vector<NodeFacts>& nodes, Findings& out);
void check_fencing(const std::vector<NodeFacts>& nodes, Findings& out);
void check_distance(const NodeFacts& node, Findings& out);
void check_connections(const NodeFacts& node, Findings& out);
void check_certificate(const NodeFacts& node, Findings& out);
void check_client_certificate(Findings& out);
void check_access(const NodeFacts& node, Findings& out);
void check_keys(const NodeFacts& node, Findings& out);
void check_unknown(const NodeFacts& node, Findings& out);

// In doctor_deployment.cpp: the list of nodes, and the versions of the servers.
void check_options(Findings& out);
void check_long_locks(const NodeFacts& node, Findings& out);
void check_hosts(const std::vector<NodeFacts>& nodes, Findings& out);
void check_slots(const std::vector<NodeFacts>& nodes, Findings& out);
void check_version(const NodeFacts& node, Findings& out);
void check_versions(const std::vector<NodeFacts>& nodes, Findings& out);

// In lock_space.cpp: does this client share its locks with the others?
void check_lock_space(const std::vector<NodeFacts>& nodes, Findings& out);

}  // namespace redlock::admin
