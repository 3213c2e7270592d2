// Makes the tables of the dialect if they are missing.
#pragma once

#include <functional>

#include "databases/sql/driver/driver.h"

namespace redlock::sql {

// Calls `done` once, with the outcome of the last statement, or of the first one that failed. Creates nothing
// if the dialect vetoes it, as during a restore.
void create_tables(Connection& connection, const Driver& driver, std::function<void(const Outcome&)> done);

}  // namespace redlock::sql
