// The bare statements in SQLite, with the same durability as the library's: the WAL is not synced at each
// commit.
#include <sqlite3.h>

#include "bare/database.h"

namespace redlock::bench {
namespace {

BareWork work(const std::string& kind, const std::string& name) {
  const std::string now = "CAST((julianday('now') - 2440587.5) * 86400000 AS INTEGER)";
  if (kind == "table")
    return {{{"INSERT INTO bench_rows VALUES (?, ?, " + now +
                  " + 10000, 1, 0) ON CONFLICT (name) DO UPDATE SET owner = excluded.owner,"
                  " expires = excluded.expires, fence = fence + 1 WHERE expires < " +
                  now + " RETURNING fence",
              {name, "me"}}},
            {{"UPDATE bench_rows SET owner = NULL, expires = 0 WHERE name = ? AND owner = ?", {name, "me"}}}};
  if (kind == "condition")
    return {{{"UPDATE bench_rows SET stock = stock - 1 WHERE name = ? AND stock > 0", {name}}}, {}};
  return {};  // there are neither sessions on a server nor locks of rows
}

class Sqlite final : public BareDatabase {
 public:
  explicit Sqlite(const NodeUrl& url) {
    check(sqlite3_open(url.path.c_str(), &database_));
    check(sqlite3_busy_timeout(database_, 10000));
    check(sqlite3_exec(database_, "PRAGMA journal_mode = WAL; PRAGMA synchronous = NORMAL", nullptr, nullptr,
                       nullptr));
  }
  ~Sqlite() override {
    for (auto* statement : prepared_) sqlite3_finalize(statement);
    sqlite3_close(database_);
  }

  std::size_t prepare(const BareStatement& statement) override {
    sqlite3_stmt*& made = prepared_.emplace_back();
    check(sqlite3_prepare_v2(database_, statement.text.c_str(), -1, &made, nullptr));
    int place = 0;
    for (const auto& value : statement.values)
      check(sqlite3_bind_text(made, ++place, value.c_str(), -1, SQLITE_TRANSIENT));
    return prepared_.size() - 1;
  }
  long execute(std::size_t statement) override {
    sqlite3_step(prepared_[statement]);
    check(sqlite3_reset(prepared_[statement]));  // returns the error of the step
    return sqlite3_changes(database_);
  }

 private:
  void check(int code) {
    if (code != SQLITE_OK) bare_failure(sqlite3_errmsg(database_));
  }

  sqlite3* database_ = nullptr;
  std::vector<sqlite3_stmt*> prepared_;
};

const bool kAdded = add_bare_driver(
    {NodeUrl::Transport::sqlite, &work,
     [](const NodeUrl& url) -> std::unique_ptr<BareDatabase> { return std::make_unique<Sqlite>(url); }});

}  // namespace
}  // namespace redlock::bench
