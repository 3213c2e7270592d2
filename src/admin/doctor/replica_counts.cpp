#include "admin/doctor/replica_counts.h"

#include <algorithm>

#include "lock/redis/info.h"

namespace redlock::admin {

WriteLimits write_limits(int replicas, std::string_view replication, const ServerConfig& config) {
  const auto setting = [&](std::string_view name) {
    const auto found = config.find(name);
    return found == config.end() ? std::nullopt : redis::parse_number<int>(found->second);
  };
  const auto min_replicas = setting("min-replicas-to-write");
  const auto max_lag = setting("min-replicas-max-lag");
  if (!min_replicas || !max_lag) return {{replicas, redis::read_replica_layout(replication).min_replicas}};
  if (*min_replicas == 0 || *max_lag == 0) return {{replicas, 0}};
  return {{replicas, min_replicas}, std::chrono::seconds{*max_lag}};
}

bool can_be_promoted(const ReplicaFacts& replica) {
  return redis::info_field(replica.replication, "slave_priority") != "0";
}

bool has_writable_successor(const NodeFacts& node, bool is_planned) {
  const std::string_view info = node.probe.replication;
  const int connected = node.probe.found.reading.replicas;
  const auto good = redis::parse_number<int>(redis::info_field(info, "min_slaves_good_slaves"));
  const int following = std::min(connected, good.value_or(connected));
  if (following == 0) return false;
  const int inherited = is_planned ? following : following - 1;
  // A minimum that cannot be read is taken to be the one that prevents split brain.
  const int all = std::max(connected, node.known_replicas);
  const auto needed = [all](std::string_view replication, const ServerConfig& config) {
    return write_limits(all, replication, config).layout.min_replicas.value_or(redis::required_replicas(all));
  };
  // Replicas whose settings are unknown are taken to have the master's.
  const bool has_unread = std::ssize(node.replicas) < following;
  bool has_candidate = has_unread;
  for (const ReplicaFacts& replica : node.replicas) {
    if (!can_be_promoted(replica)) continue;
    has_candidate = true;
    const int chained = redis::read_replica_layout(replica.replication).replicas;
    if (inherited + chained < needed(replica.replication, replica.config)) return false;
  }
  return has_candidate && (!has_unread || inherited >= needed(info, node.config));
}

}  // namespace redlock::admin
