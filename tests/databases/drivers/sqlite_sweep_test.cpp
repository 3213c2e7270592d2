// Old rows go as fast as new ones come, even if each client takes a single lock. This runs the real
// statements in memory, with a clock of its own. REDLOCK_TEST_NAMES sets the number of names in a day.
#include <gtest/gtest.h>
#include <sqlite3.h>

#include <algorithm>
#include <cstdint>
#include <cstdlib>
#include <functional>
#include <map>
#include <random>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "databases/sql/table/sweep.h"
#include "databases/sqlite/dialect.h"
#include "databases/sqlite/prepared.h"

namespace redlock::test {
namespace {

class TableInVirtualTime final : public sql::Connection {
 public:
  TableInVirtualTime() {
    sqlite3_open(":memory:", &database_);
    const auto now = [](sqlite3_context* context, int, sqlite3_value**) {
      sqlite3_result_int64(context, *static_cast<std::int64_t*>(sqlite3_user_data(context)));
    };
    sqlite3_create_function(database_, "now_us", 0, SQLITE_UTF8 | SQLITE_DETERMINISTIC, &microseconds, now,
                            nullptr, nullptr);
    const auto file_id = [](sqlite3_context* context, int, sqlite3_value**) {
      sqlite3_result_int(context, 1);
    };
    sqlite3_create_function(database_, "file_id", 0, SQLITE_UTF8, nullptr, file_id, nullptr, nullptr);
    for (const auto& statement : sqlite::dialect().create) run(statement, {});
  }
  ~TableInVirtualTime() override {
    for (auto& entry : prepared_) entry.second.finalize();
    sqlite3_close(database_);
  }

  std::vector<sql::Row> run(const sql::Statement& statement, const sql::Parameters& parameters) {
    sqlite::Prepared& prepared = prepared_[&statement];
    std::vector<sql::Row> rows;
    if (!prepared.ready()) prepared.prepare(database_, statement.text);
    EXPECT_EQ(prepared.run(parameters, rows).text, "");
    return rows;
  }
  void execute(const sql::Statement& statement, sql::Parameters parameters, Done done) override {
    done({sql::Outcome::End::done, {}, {}, run(statement, parameters)});
  }
  bool listen(std::string_view /*channel*/, Done /*done*/) override { return false; }
  void close(std::function<void()> /*closed*/) override {}

  std::int64_t microseconds = 1'800'000'000'000'000;

 private:
  sqlite3* database_ = nullptr;
  std::map<const sql::Statement*, sqlite::Prepared> prepared_;
};

// Returns the largest number of rows in three days, divided by the number of names in a day.
double largest_table(const std::function<std::string(std::int64_t order, std::uint64_t random)>& name_of) {
  const char* const wanted = std::getenv("REDLOCK_TEST_NAMES");
  const std::int64_t in_a_day = wanted == nullptr ? 20'000 : std::atoll(wanted);
  const sql::Statement count{"SELECT count(*) FROM redlock_locks"};
  TableInVirtualTime table;
  std::mt19937_64 random(static_cast<std::uint64_t>(in_a_day));
  std::int64_t largest = 0;
  for (std::int64_t order = 1; order <= 3 * in_a_day; ++order) {
    table.microseconds += 86'400'000'000 / in_a_day;
    table.run(sqlite::dialect().insert, {sql::Bytes{name_of(order, random())}, nullptr, std::int64_t{0},
                                         std::int64_t{0}, nullptr, nullptr, nullptr});
    sql::SweepDebt debt(random());  // each order has a process of its own
    debt.add_row();
    if (debt.is_due()) sql::sweep(table, sqlite::dialect(), debt.take_page(), [](sql::Swept) {});
    if (order % (in_a_day / 100) == 0)
      largest = std::max<std::int64_t>(largest, std::stoll(*table.run(count, {}).at(0).at(0)));
  }
  EXPECT_GE(std::stoll(*table.run(count, {}).at(0).at(0)), in_a_day) << "young rows stay";
  const double ratio = static_cast<double>(largest) / static_cast<double>(in_a_day);
  testing::Test::RecordProperty("ratio", std::to_string(ratio));
  return ratio;
}

TEST(SqliteSweep, KeepsPaceWithNumberedNames) {
  EXPECT_LT(
      largest_table([](std::int64_t order, std::uint64_t) { return "lock:order:" + std::to_string(order); }),
      1.5);
}

TEST(SqliteSweep, KeepsPaceWithRandomNames) {
  EXPECT_LT(
      largest_table([](std::int64_t, std::uint64_t random) { return "lock:" + std::to_string(random); }),
      1.5);
}

}  // namespace
}  // namespace redlock::test
