// Detects that somebody has copied a backup over an open database file. The file is still the same one, and
// SQLite reads what it needs from its cache and the WAL. So a client could rely on a lock that other clients
// cannot see.
//
// The row of the table redlock_node has a counter, the epoch. Each checkpoint of this library raises it
// first. So after a checkpoint, an older copy of the file has a lower epoch than the clients remember.
#pragma once

#include <sqlite3.h>

#include <cstdint>
#include <string>

namespace redlock::sqlite {

// Returns the epoch in the database file itself, without the WAL. Returns 0 if the file has none, since the
// row was never written there.
std::int64_t epoch_in_file(sqlite3* database, const std::string& server);

}  // namespace redlock::sqlite
