// A statement of the dialect that SQLite has prepared. A text may have several statements with semicolons
// between them, which are one transaction.
//
// There is no destructor: in a forked child, a copy must not touch what its parent uses
// (databases/sqlite/inherited.h).
#pragma once

#include <sqlite3.h>

#include <string>
#include <vector>

#include "databases/sql/driver/driver.h"

namespace redlock::sqlite {

// What SQLite returned. The text is empty if the code is SQLITE_OK.
struct Status {
  int code = SQLITE_OK;
  std::string text;
};

class Prepared {
 public:
  [[nodiscard]] bool ready() const { return !parts_.empty(); }
  Status prepare(sqlite3* database, const std::string& text);
  // Executes and commits. Adds the rows that were returned.
  Status run(const sql::Parameters& parameters, std::vector<sql::Row>& rows);
  // Call this only if the connection stays open. Closing the connection finalizes its statements anyway.
  void finalize();

 private:
  struct Part {
    sqlite3_stmt* statement = nullptr;
    std::vector<std::size_t> parameters;  // for each of SQLite's parameters, its number n in $n
  };
  Status run(const Part& part, const sql::Parameters& parameters, std::vector<sql::Row>& rows);
  Status execute(const char* text);

  sqlite3* database_ = nullptr;
  std::vector<Part> parts_;
};

}  // namespace redlock::sqlite
