// The facts that `redlock doctor` reads from the nodes. gather_facts() reads them and run_checks() evaluates
// them, so that each can be tested without the other.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "admin/access/node_clock.h"
#include "admin/access/node_probe.h"
#include "admin/access/scan.h"
#include "redlock/guard_admin.h"
#include "redlock/options.h"

namespace redlock::admin {

struct KeyTtl {
  std::string key;
  std::optional<core::Millis> left;  // empty if the key never expires
  Token owner{};
  // Set if this lock of an agent lasts until somebody releases it: how long the lock has been held.
  std::optional<core::Millis> refreshed_for{};
  bool of_agent = false;  // so its key may outlast max_ttl
};

using ServerConfig = std::map<std::string, std::string, std::less<>>;  // from CONFIG GET

struct ReplicaFacts {
  std::string address;
  std::string replication;  // the reply to INFO replication
};

// Whether the lock user can run a command that the replica proof can do without.
enum class CommandAccess : std::uint8_t { granted, denied, missing };

struct NodeFacts {
  NodeProbe probe;
  std::optional<NodeClock> clock;
  Scan scan;
  std::vector<KeyTtl> keys;
  ServerConfig config;
  core::Fencing fencing_ceiling = core::kNoFencing;  // see fencing_floor.lua

  int known_replicas = 0;  // according to Sentinel, including those that are down or chained
  std::vector<ReplicaFacts> replicas;
  std::vector<std::string> unread_replicas;            // their addresses
  std::string sentinel_refusal;                        // why no Sentinel listed the replicas
  CommandAccess wait_access = CommandAccess::granted;  // also if it is not known, or not needed
  CommandAccess client_list_access = CommandAccess::granted;

  LongLocks long_locks;  // of the deployment, so only the first node has them

  bool skips_transactions = false;  // when it loads its append-only file
  std::string config_refusal;       // why CONFIG GET was refused
  std::string user;                 // the Redis user whose permissions were checked
  // The harmful commands that `user` may run, although locks do not need them. Not set if the permissions of
  // `user` are unknown; `acl_refusal` then says why.
  std::optional<std::vector<std::string>> dangerous;
  std::string acl_refusal;
  std::string missing_grants;  // how to grant the privileges that the lock user lacks
  std::string limited_keys;    // the pattern of the lock keys, if the lock user may not access all of them
  bool lacks_adoption_keys = false;  // its user may acquire locks, but not the adoption lock
  std::string table_conflict;        // see NodeAdmin::table_conflict()
  bool open = false;                 // the node serves clients without a password
  int connections = 0;
  int max_connections = 0;                     // 0: not known
  std::vector<std::uint32_t> other_databases;  // that the user may select, and that have our deployment

  // Returns the value of this server setting, as CONFIG GET reported it; empty if it is not known.
  [[nodiscard]] std::string setting(std::string_view name) const {
    const auto found = config.find(name);
    return found == config.end() ? std::string() : found->second;
  }
};

std::vector<NodeFacts> gather_facts(const ClientOptions& options, OneShot& shot, const DoctorOptions& call);
// The steps of gather_facts() for Redis servers that have answered.
void add_redis_facts(const ClientOptions& options, OneShot& shot, const DoctorOptions& call,
                     std::vector<NodeFacts>& nodes);
void find_other_databases(const ClientOptions& options, OneShot& shot, std::vector<NodeFacts>& nodes);
void add_replica_facts(const ClientOptions& options, OneShot& shot, std::vector<NodeFacts>& nodes);

// Evaluates the facts, without I/O. The most severe findings come first. If several nodes have the same
// finding, it is listed once.
std::vector<Finding> run_checks(const ClientOptions& options, const std::vector<NodeFacts>& nodes);

inline bool has_long_locks(const std::vector<NodeFacts>& nodes) {
  return !nodes.empty() && nodes.front().long_locks.count > 0;
}

}  // namespace redlock::admin
