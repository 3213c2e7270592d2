// Lets the clients of a process count as one.
#pragma once

#include <atomic>

namespace redlock::options {

// Set by a program that creates several clients in turn for the same nodes, as `redlock run` does. A new
// client then knows that its predecessors have seen the lock tables (databases/sql/access/tables.h).
inline constinit std::atomic<bool> is_one_client{false};

}  // namespace redlock::options
