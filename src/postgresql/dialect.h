// The statements for lock nodes in PostgreSQL (sql/driver/driver.h says what each of them does).
#pragma once

#include <cstdint>

#include "sql/driver/driver.h"

namespace redlock::postgresql {

const sql::Dialect& dialect();
const sql::SessionDialect& session_dialect();

// How a connection tells this server from others: by its functions for WAL and control data, or by the time of its start.
enum class Identity : std::uint8_t { by_wal, by_start };

// $1 the process id that the server named while connecting, $2 search_path or an empty text, $3 1 for session locks.
// Adapts the session's settings, and first returns their number. Changes none if another process answers, which is the
// case behind a pooler.
const sql::Statement& set_up(Identity identity);
// $1 search_path or an empty text. Adapts the settings for the current transaction. Sent with each statement if a pooler
// is between.
const sql::Statement& set_up_transaction(Identity identity);

}  // namespace redlock::postgresql
