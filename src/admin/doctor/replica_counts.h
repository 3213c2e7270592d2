// How many replicas a node has, and how many each of its servers needs to accept writes. Both the findings
// and the forecast of `redlock doctor` depend on that.
#pragma once

#include <chrono>
#include <string_view>

#include "admin/doctor/doctor_facts.h"
#include "lock/redis/replication/replica_layout.h"

namespace redlock::admin {

// What one server of a node enforces while it is the master.
struct WriteLimits {
  redis::ReplicaLayout layout;
  std::chrono::seconds max_lag{0};  // 0 if it is not known
};

// `replication` and `config` are the server's replies to INFO replication and CONFIG GET.
WriteLimits write_limits(int replicas, std::string_view replication, const ServerConfig& config);

bool can_be_promoted(const ReplicaFacts& replica);

// Whether a replica can be promoted now, and each such replica would then have enough replicas of its own to
// accept writes. After a planned failover, the former master is one of them.
bool has_writable_successor(const NodeFacts& node, bool is_planned);

}  // namespace redlock::admin
