// The statements for lock nodes in MariaDB and MySQL (sql/driver/driver.h says what each of them does).
//
// Both have the same texts. What is only for MariaDB stands in /*M! */, and what is only for MySQL in /*!80000 */. MySQL
// returns no rows from a statement that writes. So to take or extend a lock, the client reads the row and then writes it.
//
// MariaDB returns rows only from INSERT and DELETE. So statements that change a row and return something are
// `INSERT ... ON DUPLICATE KEY UPDATE ... RETURNING`, which returns a row even if it changed nothing. The first
// column of their results is therefore called `applied`. The connection removes it, and the rows in which it is
// 0. An UPDATE returns nothing: the connection adds an empty row for each row that it changed.
//
// Such a statement also returns most facts in one column, `guard`: the texts `server` and `settles` and, if there is
// one, `mark`, with a line feed between them. The connection makes columns of them.
#pragma once

#include <string>

#include "mariadb/product.h"
#include "sql/driver/driver.h"

namespace redlock::mariadb {

const sql::Dialect& dialect();
const sql::SessionDialect& session_dialect();

// ---- for each new connection, as texts without parameters
// Adapts the session's settings. A client may wait for a session lock for as long as it likes; other statements
// end after ten seconds.
std::string set_up(const Server& server, bool for_session_locks);
// Returns the connection's number on the server, the server's version, and the storage engine of the table,
// which is NULL if there is no table.
std::string check();
// Gives the data another name if they are a copy of those that had this name, for instance from a backup.
std::string rename_copy();

}  // namespace redlock::mariadb
