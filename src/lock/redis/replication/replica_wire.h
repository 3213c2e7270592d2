// Reads what a master shows of its replicas, and the text of the replica record
// (lock/core/guard/replica_facts.h).
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "lock/core/guard/replica_facts.h"

namespace redlock::redis {

// The record is "redlock1 REPLICAS RUN_ID REPLICATION_ID SYNCS".
inline constexpr std::string_view kReplicasKey = "redlock:replicas";
std::string format_record(const core::ReplicaRecord& record);
std::optional<core::ReplicaRecord> parse_record(std::string_view text);

// Sets all fields that these two sections of INFO have.
void read_replication(std::string_view replication, std::string_view stats, core::Replication& shown);
// Returns "host:port" for each connected replica that INFO replication lists.
std::vector<std::string> replica_addresses(std::string_view replication);
// Reads the reply to CLIENT LIST TYPE replica.
std::vector<std::chrono::seconds> read_link_ages(std::string_view clients);

}  // namespace redlock::redis
