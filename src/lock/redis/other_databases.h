// Detects that clients of one deployment use different database numbers on a server. Each database has its
// own keys, so such clients do not exclude each other.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "lock/core/guard/guard_facts.h"
#include "lock/redis/codec.h"

namespace redlock::redis {

// Whether this mark shows that clients of `deployment` have used its database since `server` started.
bool is_current_mark(std::string_view mark, core::ServerId server, std::string_view deployment);

// Appends scripts/other_databases.lua, which has one reply. `own` is the connection's database.
void append_other_databases(std::string& out, std::uint32_t own);
// Returns the first database in that reply that has a current mark. An error reply has none.
std::optional<std::uint32_t> read_other_database(const Value& reply, core::ServerId server,
                                                 std::string_view deployment);

// Returns the databases that have keys, from the reply to INFO keyspace.
std::vector<std::uint32_t> read_keyspace(std::string_view info);

std::string other_database_problem(std::uint32_t own, std::uint32_t other, std::string_view deployment);
inline constexpr std::string_view kOtherDatabaseRemedy =
    "use the same database number on all clients, and delete the key redlock:guard from the unused database. "
    "If the "
    "databases are meant to hold separate locks, give each database its own deployment name";

}  // namespace redlock::redis
