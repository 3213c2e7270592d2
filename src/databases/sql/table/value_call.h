// Executes a core::ValueRequest on a database. The agent's record for a lock (storage/core/value.h) is
// stored as a note. It changes only together with the lock's row, in one statement, and only if that row has
// not changed since both were read.
#pragma once

#include <string>

#include "databases/sql/access/lock_reply.h"
#include "databases/sql/driver/driver.h"
#include "lock/core/messages/request.h"
#include "storage/core/value_request.h"

namespace redlock::sql {

// Dialect::read_value returns this many columns after those of the lock's row. The first is the agent's
// record.
inline constexpr std::size_t kNoteColumns = 4;

// Calls `done` exactly once, never from inside the call. The connection must last until then.
void execute_value(Connection& connection, const Driver& driver, const core::ValueRequest& request,
                   const std::string& key, Answered done);

}  // namespace redlock::sql
