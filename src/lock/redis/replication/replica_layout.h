// Decides whether a failover can leave a node with two masters that both accept writes (split brain).
//
// A master with min-replicas-to-write W needs a group of W + 1 servers. A master and its R replicas can split
// into two such groups unless 2 (W + 1) > R + 1, that is, unless W is at least R / 2, rounded up.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "lock/core/guard/guard_facts.h"
#include "lock/redis/replication/replica_wire.h"

namespace redlock::redis {

struct ReplicaLayout {
  int replicas = 0;
  // The min-replicas-to-write that is in effect. Empty if it is only known to be at least 1.
  std::optional<int> min_replicas;
  friend bool operator==(const ReplicaLayout&, const ReplicaLayout&) = default;
};

enum class SplitBrain : std::uint8_t { prevented, possible, unknown };

using core::required_replicas;
SplitBrain split_brain(const ReplicaLayout& layout);

// `replication` is the reply to INFO replication, which shows whether a minimum is in effect, but not its
// value.
ReplicaLayout read_replica_layout(std::string_view replication);

// For a layout that does not prevent split brain.
std::string split_brain_problem(const ReplicaLayout& layout);
std::string split_brain_remedy(const ReplicaLayout& layout);

// Leases are extended by scripts, to which old versions of Redis do not apply min-replicas-to-write.
bool scripts_ignore_replicas(std::string_view redis_version);
inline constexpr std::string_view kOldScriptsProblem =
    "Redis before 6.2.7 does not enforce min-replicas-to-write for scripts: during a partition, the old "
    "master "
    "keeps extending locks after a replica is promoted (split brain)";
inline constexpr std::string_view kOldScriptsRemedy = "upgrade to 6.2.7 or later, or remove the replicas";

}  // namespace redlock::redis
