// Finds out, without writing, whether a database that answers would also store locks.
#pragma once

#include <functional>
#include <string>

#include "admin/access/node_admin.h"
#include "databases/sql/database_node.h"

namespace redlock::admin {

// Passes the probe on, as failed if another session blocks writes to the lock table, and with a
// write error if commits wait for a replica that is away.
void check_blocked_writes(sql::DatabaseNode& node, NodeProbe probe, std::function<void(NodeProbe)> done);

// Reports an error if the user cannot insert or update lock rows. An operator without any write privilege
// passes.
void check_table_privileges(sql::DatabaseNode& node, std::function<void(WriteError)> done);

// `done` gets the GRANT statements for the privileges that the user lacks, or an empty text.
void find_missing_grants(sql::DatabaseNode& node, std::function<void(std::string)> done);

// `done` gets the reason why missing tables would not be created, or why existing ones are ambiguous, or an
// empty text.
void find_table_conflict(sql::DatabaseNode& node, std::function<void(std::string)> done);

// Returns the GRANT statement for all privileges, for a user who cannot even read the tables. Empty if there
// are no tables or no users.
std::string full_grant(const NodeUrl& url);

}  // namespace redlock::admin
