// The parameters and the result of the statement that reads the index of long locks (sql::Dialect::index).
#pragma once

#include <vector>

#include "admin/access/node_admin.h"
#include "databases/sql/driver/driver.h"

namespace redlock::admin {

sql::Parameters index_parameters(core::IndexRange range);
IndexPage page_of_rows(const std::vector<sql::Row>& rows);

}  // namespace redlock::admin
