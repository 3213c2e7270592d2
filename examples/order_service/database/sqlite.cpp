// SQLite: the database is a file, which several processes may use.
#include <sqlite3.h>

#include "database.h"

namespace shop {
namespace {

constexpr int kPatienceMs = 1000;  // how long a statement waits while another process writes
constexpr int kPagesPerCheckpoint = 1000;

// SQLite has one writer at a time. IMMEDIATE makes a transaction wait for its turn at the start. Otherwise it
// could fail at its first change.
constexpr Dialect kSqliteDialect{.begin = "BEGIN IMMEDIATE",
                                 .serial_key = "INTEGER PRIMARY KEY",
                                 .id = "TEXT",
                                 .insert = "INSERT",
                                 .unless_there = "ON CONFLICT DO NOTHING"};

struct CloseSqlite {
  void operator()(sqlite3* file) const { sqlite3_close(file); }
  void operator()(sqlite3_stmt* statement) const { sqlite3_finalize(statement); }
};

class Sqlite final : public Database {
 public:
  explicit Sqlite(const std::string& path) {
    sqlite3* file = nullptr;
    const int code = sqlite3_open(path.c_str(), &file);
    file_.reset(file);
    if (code != SQLITE_OK) throw Interrupted(path + ": " + sqlite3_errstr(code));
    sqlite3_busy_timeout(file, kPatienceMs);
    run("PRAGMA journal_mode = WAL", {});  // readers do not wait for the writer
    // Before version 3.51.3, SQLite's own checkpoints can lose a commit of another process. These keep others
    // from committing meanwhile.
    sqlite3_wal_hook(
        file,
        [](void*, sqlite3* database, const char* name, int pages) {
          if (pages >= kPagesPerCheckpoint)
            sqlite3_wal_checkpoint_v2(database, name, SQLITE_CHECKPOINT_FULL, nullptr, nullptr);
          return SQLITE_OK;
        },
        nullptr);
  }

  [[nodiscard]] const Dialect& dialect() const override { return kSqliteDialect; }

  Result run(std::string_view sql, const std::vector<Value>& values) override {
    sqlite3_stmt* prepared = nullptr;
    check(sqlite3_prepare_v2(file_.get(), sql.data(), static_cast<int>(sql.size()), &prepared, nullptr));
    const std::unique_ptr<sqlite3_stmt, CloseSqlite> statement(prepared);
    for (int i = 0; i < static_cast<int>(values.size()); ++i) bind(prepared, i + 1, values[i]);

    Result result;
    int code = sqlite3_step(prepared);
    for (; code == SQLITE_ROW; code = sqlite3_step(prepared)) {
      Row& row = result.rows.emplace_back();
      for (int i = 0; i < sqlite3_column_count(prepared); ++i) {
        const auto* text = reinterpret_cast<const char*>(sqlite3_column_text(prepared, i));
        row.emplace_back(text == nullptr ? "" : text);
      }
    }
    check(code);
    result.changed = sqlite3_changes(file_.get());
    return result;
  }

 private:
  void bind(sqlite3_stmt* statement, int position, const Value& value) {
    if (const auto* number = std::get_if<std::int64_t>(&value)) {
      check(sqlite3_bind_int64(statement, position, *number));
    } else {
      const auto& text = std::get<std::string>(value);
      check(
          sqlite3_bind_text(statement, position, text.data(), static_cast<int>(text.size()), SQLITE_STATIC));
    }
  }

  void check(int code) {
    if (code == SQLITE_OK || code == SQLITE_DONE) return;
    const std::string message = sqlite3_errmsg(file_.get());
    if (code == SQLITE_ERROR || code == SQLITE_CONSTRAINT) throw std::runtime_error(message);
    throw Interrupted(message);  // busy, disk full, ...
  }

  std::unique_ptr<sqlite3, CloseSqlite> file_;
};

}  // namespace

std::unique_ptr<Database> connect_sqlite(const std::string& path) {
  return std::make_unique<Sqlite>(path);
}

}  // namespace shop
