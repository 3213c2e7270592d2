// Asks each node for its state, and finds out how a client's guard treats the node (guard_view.cpp). `redlock
// init`, `status` and `doctor` begin with this.
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "admin/access/one_shot.h"
#include "admin/base/server_version.h"
#include "lock/core/guard/guard_facts.h"
#include "lock/core/guard/replica_proof.h"
#include "lock/core/guard/voters.h"
#include "lock/net/socket/tls_context.h"
#include "redlock/guard_admin.h"

namespace redlock::admin {

// Why a node cannot store a new lock.
struct WriteError {
  Cause cause = Cause::none;
  std::string text{};
};

struct NodeProbe {
  // Records that the node could not be read. `said` is the error text.
  void fail(Cause why, std::string said);
  // Records that the node's votes do not count, because too few of its replicas follow or keep up.
  void refuse_for_replicas(const core::ReplicaGroup& group);

  std::string node;
  Cause cause = Cause::none;  // why the node could not be read; if set, the facts below are not known
  std::string text;
  bool answered = false;  // the node replied, perhaps with an error
  // The fields that the guard needs and that this server's INFO lacks. If there are any, only clients without
  // the guard can use the node.
  core::InfoLines missing;
  core::Verification found;
  std::string mark;       // the guard's mark as it is stored on the node; empty if there is none
  std::string mark_name;  // where the mark is stored, for messages
  std::string run_id;     // empty for a database, like `uptime`
  std::optional<std::chrono::seconds> uptime;
  Product product;
  std::string role;    // "master" or "replica"
  std::string master;  // for a slot of a cluster: the address of its owner, if known
  // The full text of these INFO sections of a Redis server.
  std::string server, replication;
  std::optional<double> memory_usage;               // as a part of maxmemory, if that is set
  WriteError write_error;                           // lack of memory, or what check_writes() has found
  std::vector<net::CertificateDates> certificates;  // only for Redis with TLS; the node's own comes first
  std::optional<std::chrono::sys_seconds> certificate_expiry;  // the earliest of these
  GuardState state = GuardState::unreachable;  // how a client with the same options treats the node
  bool database = false;                       // the node is a database, not a Redis server
  bool wants_replica_proof = true;             // false with replica_proof=off
  bool lacks_replicas = false;                 // `write_error` says so
  bool lacks_tables = false;
  bool blocked = false;    // another session has locked the table against writes
  bool unguarded = false;  // a database with lock=session, which stores no mark
  bool unlisted = false;   // the node is not on the stored list of the nodes that vote
  bool stranger = false;   // that list names some of our configured nodes, but not this one
  bool joins = false;      // the node is the new one in a `redlock replace` that has not ended
  std::string list_text;   // if unlisted: an explanation for the user
  // So many of our configured nodes are unlisted that the rest are no majority.
  bool too_few_listed = false;
  std::string successor;          // the node that takes its place, if it is being replaced
  std::string leaving, joining;   // the node of the deployment that is being replaced, and its successor
  std::string same_as;            // another node that is the same server, if there is one
  bool stops_clients = false;     // because of this node, clients refuse all calls
  std::string conversion_advice;  // set if its mark stops a development client
  bool reclaimable = false;       // it has other settings, but the next client reclaims it
  [[nodiscard]] bool known() const { return cause == Cause::none; }
};

std::vector<NodeProbe> probe_nodes(OneShot& shot, const ClientOptions& options);
// The second half of probe_nodes(): sets the names and states of nodes that NodeAdmin::probe() has read.
void set_states(std::vector<NodeProbe>& probes, const ClientOptions& options, const net::Engine& engine);
// Infers whether those of `nodes` that will vote also accept writes, and whether their replicas keep up. Sets
// the state of each one that does not.
void check_writes(OneShot& shot, const ClientOptions& options, core::NodeSet nodes,
                  std::vector<NodeProbe>& probes);
// Whether a node in this state votes now, or will after settling.
bool will_vote(GuardState state);
// Returns the position of the node that has this URL or label. Error: invalid.
expected<std::size_t, Error> find_node(const std::string& name, const std::vector<std::string>& labels);
// Returns for each node whether `names` lists it. If `names` is empty, that means all nodes. Error: invalid.
expected<std::vector<bool>, Error> find_nodes(const std::vector<std::string>& names,
                                              const std::vector<std::string>& labels);
// How a client's guard treats a node that answered, if the node is on the list of those that vote and is no
// alias.
GuardState state_of(const NodeProbe& probe, const ClientOptions& options);
// What a client's guard would order that node to do, if anything.
std::optional<core::GuardOrder> order_of(const NodeProbe& probe, const ClientOptions& options);
// What a client would know about the list of the nodes that vote.
core::Voters voters_of(const std::vector<NodeProbe>& probes, const ClientOptions& options,
                       const net::Engine& engine);

core::DeploymentSettings settings_of(const ClientOptions& options);
// Whether the node has other settings than ours, while a majority of `all` has ours.
bool is_healable(const NodeProbe& probe, const std::vector<NodeProbe>& all);
// Returns one line that says why the node's deployment settings do not match ours.
std::string mismatch_text(const NodeProbe& probe, const core::DeploymentSettings& ours);
// Returns how long the node will settle after `redlock init --reconfigure`. This includes the guard's grace
// if the node has replicas, or was a replica.
core::Millis settling_of(const NodeProbe& probe, const ClientOptions& options);

// Returns the cause and the server's message as one line. `text` must be printable.
std::string message_of(Cause cause, std::string_view text);

}  // namespace redlock::admin
