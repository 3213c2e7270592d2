// The statements for lock nodes in MariaDB and MySQL (databases/sql/driver/driver.h says what each of them
// does).
//
// Both products share the texts. What is only for MariaDB is enclosed in /*M! */, and what is only for MySQL
// in /*!80000 */. MySQL returns no rows from a statement that writes. So there, the client takes or extends a
// lock by reading the row and then writing it.
//
// MariaDB returns rows only from INSERT and DELETE. So statements that change a row and return something are
// `INSERT ... ON DUPLICATE KEY UPDATE ... RETURNING`, which returns a row even if it changed nothing. Their
// first column, `applied`, says whether it did. The connection removes this column, and the rows in which it
// is 0. An UPDATE returns nothing: the connection adds an empty row for each row that it changed.
//
// A statement with RETURNING returns most facts in one column, `guard`: the texts `server` and `settles` and,
// if there is one, `mark`, with line feeds between them. The connection splits that into the usual columns.
#pragma once

#include <string>

#include "databases/mariadb/product.h"
#include "databases/sql/driver/driver.h"

namespace redlock::mariadb {

const sql::Dialect& dialect();
const sql::SessionDialect& session_dialect();

// ---- for each new connection, as texts without parameters
// Adapts the session's settings. A client may wait for a session lock for as long as it likes; other
// statements end after ten seconds.
std::string set_up(const Server& server, bool for_session_locks);
// Returns the connection's number on the server, the server's version, the storage engine of the table, which
// is NULL if there is no table, and the fact `writable`.
std::string check();
// Returns the guard's mark, and what shows that it is this server's own: the fact `server` as it is now, the
// same as it was without the guard's row, and 1 if rename_copy() has changed it on this server since.
std::string guard_origin();
// Gives the table's data a new random id if they may lack rows: after a restore from a backup, or after a
// restart of a server that does not commit durably. The guard then sees another server, and makes the node
// settle.
std::string rename_copy();
// Returns 0 if rename_copy() would change nothing. Unlike that statement, it does not wait for a running
// backup.
std::string count_copies();

}  // namespace redlock::mariadb
