// Finds out whether another server may grant the same locks as this one. Unlike a PostgreSQL standby, a
// replica is writable unless somebody sets read_only, and so is every member of a multi-primary cluster.
#pragma once

#include <map>
#include <string>

#include "databases/mariadb/product.h"
#include "databases/sql/driver/driver.h"

namespace redlock::mariadb {

// The rows of a SHOW statement, or of another one with two columns. A missing name reads as an empty text.
using Values = std::map<std::string, std::string>;

// Returns the variables for multi_primary_refusal(). Needs no privilege.
std::string cluster_variables();
// Returns why session locks must not be used on this server, or an empty text.
std::string multi_primary_refusal(Values variables);

// Returns the status for replica_refusal(). MariaDB shows it to every user; MySQL needs a privilege.
std::string replication_status(Product product);
// Returns why this writable server must not be used, or an empty text. `guard` is the row of guard_origin()
// (dialect.h), or is empty if there is no table.
std::string replica_refusal(Product product, Values status, const sql::Row& guard);

}  // namespace redlock::mariadb
