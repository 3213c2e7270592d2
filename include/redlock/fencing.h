// Checks of fencing tokens, for the resources that a lock protects.
//
// If a process was paused, or its packets were delayed, its write may arrive after its lease has ended and
// another client holds the lock. No lock can prevent that, but the resource can. The holder sends its fencing
// token with each write (AcquireOptions::fencing, Lease::fencing_token()). The resource refuses a token that
// is smaller than one it has already seen.
//
// Store the token in the resource BEFORE YOU READ. Otherwise the resource may accept a former holder's write
// after your read, and you then overwrite it with a result that is based on outdated data.
//
// For one lock, the token grows with each holder. Tokens are positive and below 2^53, so they fit into a
// 64-bit integer, a double and JSON. Tokens of different locks cannot be compared, so protect each resource
// with one lock only.
//
// This header has the check for resources in Redis, PostgreSQL and SQLite. docs/concepts/fencing.md shows how
// to use it.
#pragma once

#include "redlock/export.h"  // must come first: checks for C++20

#include <string_view>

namespace redlock::fencing {

// For a resource in Redis: a script that runs the given command, unless the given token is outdated.
//
//   EVAL script 1 FENCE_KEY TOKEN COMMAND ARG...
//   EVAL script 1 stock:42:fence 1790000000000000 GET stock:42        (read through the script, too)
//   EVAL script 1 stock:42:fence 1790000000000000 SET stock:42 sold
//
// FENCE_KEY is a key that stores the largest token so far. Use one key for each resource, on the resource's
// server. It must not expire. Tokens are compared as strings of digits, so their size is not limited.
//
// The script returns the reply of the command. If the resource has seen a larger token, the script does
// nothing and returns an error that begins with FENCED.
//
// A Redis Cluster, or a server with ACLs for keys, must know which keys the command uses. List these keys
// after FENCE_KEY, and replace the 1 by the number of all keys.
inline constexpr std::string_view kRedisScript = R"(local token, seen = ARGV[1], redis.call('GET', KEYS[1])
if not string.find(token, '^[1-9]%d*$') then
  return redis.error_reply('ERR a fencing token is a positive number')
end
if seen and (#seen > #token or (#seen == #token and seen > token)) then
  return redis.error_reply('FENCED by token ' .. seen)
end
if seen ~= token then redis.call('SET', KEYS[1], token) end
return redis.call(unpack(ARGV, 2))
)";

// For a resource in PostgreSQL or SQLite (3.24 or later): create this table in the same database.
inline constexpr std::string_view kSqlTable =
    "CREATE TABLE IF NOT EXISTS redlock_fence (resource TEXT PRIMARY KEY, token BIGINT NOT NULL)";

// Run this as the first statement of every transaction that reads or writes the resource. $1 is the name of
// the resource, and $2 is the token. Normally the statement changes one row. If it changes none, the resource
// has seen a larger token, and you must roll back the transaction.
//
// The row stays locked until the transaction ends. So no other holder's check can run between this check and
// your writes. A holder that is paused in the transaction therefore blocks all later ones. On PostgreSQL,
// limit that with SET LOCAL idle_in_transaction_session_timeout.
inline constexpr std::string_view kSqlCheck =
    "INSERT INTO redlock_fence (resource, token) VALUES ($1, $2) "
    "ON CONFLICT (resource) DO UPDATE SET token = excluded.token "
    "WHERE redlock_fence.token <= excluded.token";

}  // namespace redlock::fencing
