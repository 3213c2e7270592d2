// Tests that SQLite refuses the late write of a former lock holder. The fencing token is in a table of its
// own. test_recipes.py runs the whole recipes of docs/concepts/fencing.md.
#include <gtest/gtest.h>
#include <sqlite3.h>

#include <fstream>
#include <sstream>
#include <string>
#include <vector>

#include "redlock/fencing.h"
#include "tests/databases/resources/statements.h"

namespace redlock::test {
namespace {

class SqliteResource : public testing::Test {
 protected:
  SqliteResource() {
    EXPECT_EQ(sqlite3_open(":memory:", &database_), SQLITE_OK);
    run("CREATE TABLE stock (item INTEGER PRIMARY KEY, amount INTEGER NOT NULL)");
  }
  ~SqliteResource() override { sqlite3_close(database_); }

  // Runs a statement and returns the number of changed rows. `texts` are bound to the first parameters,
  // `numbers` to the next ones.
  int run(std::string_view sql, const std::vector<std::string>& texts = {},
          const std::vector<std::int64_t>& numbers = {}) {
    sqlite3_stmt* statement = nullptr;
    EXPECT_EQ(sqlite3_prepare_v2(database_, sql.data(), static_cast<int>(sql.size()), &statement, nullptr),
              SQLITE_OK)
        << sqlite3_errmsg(database_);
    int at = 0;
    for (const auto& text : texts) sqlite3_bind_text(statement, ++at, text.c_str(), -1, SQLITE_TRANSIENT);
    for (const auto number : numbers) sqlite3_bind_int64(statement, ++at, number);
    const int before = sqlite3_total_changes(database_);
    EXPECT_EQ(sqlite3_step(statement), SQLITE_DONE) << sqlite3_errmsg(database_);
    sqlite3_finalize(statement);
    return sqlite3_total_changes(database_) - before;
  }

 private:
  sqlite3* database_ = nullptr;
};

TEST_F(SqliteResource, TransactionWithAnOutdatedTokenIsRefused) {
  run(fencing::kSqlTable);
  run(fencing::kSqlTable);  // creating the table a second time does no harm
  EXPECT_EQ(run(fencing::kSqlCheck, {"stock"}, {1790000000000000}), 1);
  EXPECT_EQ(run(fencing::kSqlCheck, {"stock"}, {1790000000000001}), 1);
  EXPECT_EQ(run(fencing::kSqlCheck, {"stock"}, {1790000000000000}), 0);
  EXPECT_EQ(run(fencing::kSqlCheck, {"stock"}, {1790000000000001}), 1) << "one holder may write often";
  EXPECT_EQ(run(fencing::kSqlCheck, {"other"}, {5}), 1) << "resources have nothing to do with each other";
  EXPECT_EQ(run(fencing::kSqlCheck, {"stock"}, {9007199254740991}), 1);
  EXPECT_EQ(run(fencing::kSqlCheck, {"stock"}, {9007199254740990}), 0);
}

TEST(SqlStatements, DocumentationMatchesTheHeader) {
  const auto documented = statements();
  EXPECT_EQ(documented.table, fencing::kSqlTable);
  EXPECT_EQ(documented.check, fencing::kSqlCheck);
}

}  // namespace
}  // namespace redlock::test
