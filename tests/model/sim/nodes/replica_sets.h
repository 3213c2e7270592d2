// Nodes that each consist of a master and its replicas (rules S18 and S19). Clients find the master by a name
// or through Sentinels.
//
// In a failover, the master often hangs, and resumes long after it was replaced. Until it is made a replica,
// the name still leads some clients to it. Sentinels fail, hang, spell addresses differently, and name a
// former master or an unrelated, empty server, but a majority never names the latter.
//
// In healthy runs nothing fails over. Replicas are distant, and the Sentinels may tie until the end. Or there
// is one piece of maintenance: a backup, a new replica, or the restart of one of several.
//
// In planned runs, each node fails over once, as with SENTINEL FAILOVER, and nothing else happens.
//
// Runs without any failover procedure are in group_faults.h.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <vector>

#include "lock/redis/replication/sentinel_poll.h"
#include "tests/model/sim/nodes/group.h"
#include "tests/model/sim/nodes/group_faults.h"
#include "tests/model/sim/nodes/server.h"
#include "tests/model/sim/world/world.h"

namespace redlock::sim {

class ReplicaSets {
 public:
  // With N nodes, member m of node i is at m N + i. The node's unrelated server follows its members.
  static constexpr int kServersPerNode = Group::kServers + 1;

  ReplicaSets(World& world, std::vector<std::unique_ptr<Server>>& servers);

  // Call this when the servers exist, and before any process does.
  void begin(const std::function<void()>& add_process);
  // The server to which the node's name leads for this process.
  [[nodiscard]] int resolve(int node, int process) const;
  [[nodiscard]] std::optional<redis::SentinelPoll::Choice> poll(int node, bool needs_majority, Dice& dice);
  // A removal cannot reach a server that the client has left, so its keys are no leftovers.
  void excuse_unreachable_keys();
  // Whether a client has made the first master of any node settle.
  [[nodiscard]] bool has_settled() const;
  static int server_at(const NodeUrl::Endpoint& address) { return address.port; }

 private:
  struct Sentinel {
    int names = 0;
    bool answers = true;
    bool uses_host_names = false;
  };
  struct Node {
    std::unique_ptr<Group> group;
    std::unique_ptr<GroupFaults> faults{};
    // ---- these three are positions among all servers
    int master = 0;
    int named = 0;                // where the name leads
    std::optional<int> former{};  // a former master that is still running
    bool is_split = false;        // the name leads half of the clients to that one
    bool is_failing_over = false;
    std::vector<Sentinel> sentinels{};
  };

  void begin_healthy(int node);
  void maintain(int node);
  void plan_failovers();
  void fail_over(int node);
  void fail_over_as_planned(int node);
  void promote(int node, int successor);
  void demote(int node);
  void disturb_sentinels();
  std::optional<redis::SentinelPoll::Choice> choose(int node, bool needs_majority, Dice& dice);
  void end_faults();
  Server& at(int server) { return *servers_[static_cast<std::size_t>(server)]; }
  Node& state(int node) { return nodes_[static_cast<std::size_t>(node)]; }
  [[nodiscard]] int stranger(int node) const { return server_of(node, Group::kServers); }
  [[nodiscard]] int server_of(int node, int member) const { return member * world_.swarm.nodes + node; }
  [[nodiscard]] int member_of(int server) const { return server / world_.swarm.nodes; }
  [[nodiscard]] core::Micros until_calm(core::Micros time) const;

  World& world_;
  std::vector<std::unique_ptr<Server>>& servers_;
  Dice dice_;
  std::vector<Node> nodes_;
};

}  // namespace redlock::sim
