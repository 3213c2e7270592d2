// Locks in PostgreSQL, MariaDB, MySQL and SQLite. A database acts as one node, so src/lock still counts the
// votes, keeps the leases and runs the guard. In reading order:
//
//   url/         parses and validates URLs and connection strings; plugs into lock/config/database_urls.h
//   record/      what each request does to a lock's data: the equivalent of the Lua scripts, without I/O
//   sql/         stores those data in a table, or uses session locks; plugs into lock/net/link/node_link.h
//   admin/       `status`, `break` and the like for a database; plugs into admin/access/node_admin.h
//   postgresql/, mariadb/, sqlite/   the drivers, each an optional library with a connection and a dialect
//   on_demand/   lets the CLI load a client library only when a URL needs it
//
// Start with sql/driver/driver.h, then sql/table/lock_table.h. A driver registers itself with
// sql::add_driver(), which connects it to the client and to administration (databases.cpp).
#pragma once

#include <memory>

#include "admin/admin.h"
#include "databases/sql/driver/driver.h"

namespace redlock::sql {

// Returns null if the application was not linked with this driver.
const Driver* find_driver(NodeUrl::Transport transport);

// The admin::Backend for all drivers.
std::unique_ptr<admin::NodeAdmin> make_database_admin(net::NodeLink& link, const NodeUrl& url);

}  // namespace redlock::sql
