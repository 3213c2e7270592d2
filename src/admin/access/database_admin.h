// Administration of one database: reads and writes the rows of locks.
#pragma once

#include <memory>

#include "admin/access/node_admin.h"
#include "databases/sql/database_node.h"

namespace redlock::admin {

// `node` must stay alive while requests are in flight.
std::unique_ptr<NodeAdmin> make_database_admin(sql::DatabaseNode& node);

}  // namespace redlock::admin
