// The tables of a simulated database. Each statement does what databases/sql/driver/driver.h specifies, which
// the dialect contract in tests/databases/drivers checks for real servers. Notes are not stored.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "databases/sql/driver/driver.h"
#include "lock/core/base/time.h"

namespace redlock::sim {

// The text of each statement is its name.
sql::Dialect simulated_dialect(bool with_queue_statements);

// Whether the statement stores a row that was read before. Its last parameter is then the row's source.
bool takes_source(const sql::Statement& statement);

struct Tables {
  struct Row {
    std::int64_t version = 0;
    sql::Cell owner{};
    std::int64_t expires = 0;
    std::int64_t fence = 0;
    sql::Cell more{};
    std::int64_t used = 0;
  };

  sql::Outcome execute(const sql::Statement& statement, const sql::Parameters& parameters,
                       core::Micros clock);
  [[nodiscard]] sql::Row facts(core::Micros clock) const;

  std::map<std::string, Row> rows;
  std::string server = "server";
  sql::Cell mark;
  std::int64_t settles = 0;
  core::Millis retention{86'400'000};  // how long an unused row stays
  bool has_simple_case = true;         // MySQL has none
  bool deletes_blindly = false;  // a deliberate bug: the clean-up does not check again whether a row is old
};

}  // namespace redlock::sim
