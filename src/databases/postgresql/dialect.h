// The statements for lock nodes in PostgreSQL (databases/sql/driver/driver.h says what each of them does).
#pragma once

#include <array>
#include <cstdint>

#include "databases/sql/driver/driver.h"

namespace redlock::postgresql {

const sql::Dialect& dialect();
const sql::SessionDialect& session_dialect();
// These follow SessionDialect::wait in the same transaction. The connection must hold no other session lock.
const std::array<sql::Statement, 2>& wait_steps();

// How a connection identifies the server: by its WAL position and control data, or by its start time.
enum class Identity : std::uint8_t { by_wal, by_start };

// $1 the process id that the server reported while connecting, $2 search_path or an empty text, $3 1 for
// session locks, $4 client_connection_check_interval as text. Adapts the session's settings, and returns
// their number in the first column. That is 0 if another server process executes the statement, as happens
// behind a pooler.
const sql::Statement& set_up(Identity identity);
// $1 search_path or an empty text. Adapts the settings for the current transaction. Behind a pooler, it is
// sent with each statement.
const sql::Statement& set_up_transaction(Identity identity);

}  // namespace redlock::postgresql
