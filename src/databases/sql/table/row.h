// Converts between a lock's row in the database (driver.h) and its record (databases/record/lock_record.h).
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "databases/record/lock_record.h"
#include "databases/sql/driver/driver.h"
#include "lock/core/base/time.h"

namespace redlock::sql {

struct LockRow {
  std::optional<std::int64_t> version;  // empty: there is no row yet
  record::LockRecord record;
  std::string source{};  // identifies the tables from which the row was read
};

// Returns the source (driver.h) of a row that begins with the facts.
std::string source_of(const Row& row);

// Reads what the dialect's statement `read` returned. `now` is the database's clock. Returns nothing if the
// row holds something that no version of this library wrote.
std::optional<LockRow> read_row(const Row& row, core::Millis now);

// Appends the columns owner, expires and fence to the parameters of a statement.
void append_lock_columns(const record::LockRecord& record, Parameters& parameters);
// Appends these and the column more.
void append_columns(const record::LockRecord& record, Parameters& parameters);

}  // namespace redlock::sql
