#include "lock/redis/replication/replica_layout.h"

#include <algorithm>
#include <array>

#include "lock/redis/info.h"

namespace redlock::redis {

SplitBrain split_brain(const ReplicaLayout& layout) {
  if (layout.min_replicas.value_or(1) >= required_replicas(layout.replicas)) return SplitBrain::prevented;
  return layout.min_replicas ? SplitBrain::possible : SplitBrain::unknown;
}

ReplicaLayout read_replica_layout(std::string_view replication) {
  ReplicaLayout layout;
  layout.replicas = info_field(replication, "slave0").empty()  // a managed service may hide the addresses
                        ? parse_number<std::uint16_t>(info_field(replication, "connected_slaves")).value_or(0)
                        : static_cast<int>(replica_addresses(replication).size());
  // The server omits this field if min-replicas-to-write or min-replicas-max-lag is 0, which disables the
  // minimum.
  if (info_field(replication, "min_slaves_good_slaves").empty()) layout.min_replicas = 0;
  return layout;
}

std::string split_brain_problem(const ReplicaLayout& layout) {
  const std::string replicas =
      std::to_string(layout.replicas) + (layout.replicas == 1 ? " replica" : " replicas");
  const std::string harm = "a failover during a partition can leave two masters granting locks (split brain)";
  if (!layout.min_replicas)
    return "cannot read min-replicas-to-write; with " + replicas + " and a value below " +
           std::to_string(required_replicas(layout.replicas)) + ", " + harm;
  if (*layout.min_replicas == 0)
    return "the node has " + replicas + ", but min-replicas-to-write or min-replicas-max-lag is 0: " + harm;
  return "the node has " + replicas + ", but min-replicas-to-write is only " +
         std::to_string(*layout.min_replicas) + ": " + harm;
}

std::string split_brain_remedy(const ReplicaLayout& layout) {
  const std::string remedy = "set min-replicas-to-write " +
                             std::to_string(required_replicas(layout.replicas)) +
                             " and min-replicas-max-lag 10 on the master and every replica";
  if (!layout.min_replicas)
    return remedy + ", and let this user verify it with CONFIG GET; or keep at most two replicas";
  if (layout.replicas == 1)
    return remedy +
           " (a promoted server then cannot vote until the old master returns), or remove the replica. "
           "To move the node there, run FAILOVER on the master, never REPLICAOF NO ONE on the replica "
           "(see \"Move the only node\" in the runbook)";
  return remedy + ", or remove the replicas";
}

bool scripts_ignore_replicas(std::string_view redis_version) {
  const auto version = version_numbers(redis_version, -1);
  return std::ranges::min(version) >= 0 && version < std::array{6, 2, 7};
}

}  // namespace redlock::redis
