#include "databases/sqlite/prepared.h"

#include <charconv>
#include <cstring>
#include <string_view>
#include <utility>

namespace redlock::sqlite {
namespace {

// Returns the 2 of "$2". SQLite treats $2 as a name, and numbers the names in the order in which they occur.
std::size_t number_of(const char* name) {
  std::size_t number = 0;
  if (name != nullptr) std::from_chars(name + 1, name + std::strlen(name), number);
  return number;
}

// The parameters outlive the execution, so SQLite needs no copies.
int bind(sqlite3_stmt* statement, int place, const sql::Parameter& parameter) {
  if (const auto* number = std::get_if<std::int64_t>(&parameter))
    return sqlite3_bind_int64(statement, place, *number);
  if (const auto* text = std::get_if<std::string>(&parameter))
    return sqlite3_bind_text64(statement, place, text->data(), text->size(), SQLITE_STATIC, SQLITE_UTF8);
  if (const auto* bytes = std::get_if<sql::Bytes>(&parameter))
    return sqlite3_bind_blob64(statement, place, bytes->bytes.data(), bytes->bytes.size(), SQLITE_STATIC);
  return sqlite3_bind_null(statement, place);
}

sql::Row row_of(sqlite3_stmt* statement) {
  const int columns = sqlite3_column_count(statement);
  sql::Row row(static_cast<std::size_t>(columns));
  for (int i = 0; i < columns; ++i) {
    if (sqlite3_column_type(statement, i) == SQLITE_NULL) continue;
    // For a number this makes its text. An empty value may have no address.
    const auto* bytes = static_cast<const char*>(sqlite3_column_blob(statement, i));
    const auto size = static_cast<std::size_t>(sqlite3_column_bytes(statement, i));
    row[static_cast<std::size_t>(i)] = size == 0 ? std::string() : std::string(bytes, size);
  }
  return row;
}

}  // namespace

void Prepared::finalize() {
  for (const Part& part : std::exchange(parts_, {})) sqlite3_finalize(part.statement);
}

Status Prepared::prepare(sqlite3* database, const std::string& text) {
  database_ = database;
  std::vector<Part> parts;
  for (const char* rest = text.c_str(); *rest != '\0';) {
    sqlite3_stmt* statement = nullptr;
    const int code = sqlite3_prepare_v3(database, rest, -1, SQLITE_PREPARE_PERSISTENT, &statement, &rest);
    if (code != SQLITE_OK) {
      Status status{code, sqlite3_errmsg(database)};
      for (const Part& part : parts) sqlite3_finalize(part.statement);
      return status;
    }
    Part part{statement, {}};
    for (int place = 1; place <= sqlite3_bind_parameter_count(statement); ++place)
      part.parameters.push_back(number_of(sqlite3_bind_parameter_name(statement, place)));
    parts.push_back(std::move(part));
  }
  parts_ = std::move(parts);
  return {};
}

Status Prepared::run(const sql::Parameters& parameters, std::vector<sql::Row>& rows) {
  if (parts_.size() == 1) return run(parts_.front(), parameters, rows);
  Status status = execute("BEGIN IMMEDIATE");
  if (status.code != SQLITE_OK) return status;
  for (const Part& part : parts_) {
    status = run(part, parameters, rows);
    if (status.code != SQLITE_OK) break;
  }
  if (status.code == SQLITE_OK) status = execute("COMMIT");
  // Some errors have ended the transaction already.
  if (status.code != SQLITE_OK && sqlite3_get_autocommit(database_) == 0) execute("ROLLBACK");
  return status;
}

Status Prepared::run(const Part& part, const sql::Parameters& parameters, std::vector<sql::Row>& rows) {
  int place = 0;
  for (const auto number : part.parameters) {
    if (number == 0 || number > parameters.size()) return {SQLITE_RANGE, "a statement parameter is missing"};
    if (const int code = bind(part.statement, ++place, parameters[number - 1]); code != SQLITE_OK)
      return {code, sqlite3_errmsg(database_)};
  }
  // The change is committed when the last row has been read.
  int code = sqlite3_step(part.statement);
  for (; code == SQLITE_ROW; code = sqlite3_step(part.statement)) rows.push_back(row_of(part.statement));
  Status status;
  if (code != SQLITE_DONE) {
    status = {code, sqlite3_errmsg(database_)};
    rows.clear();
  }
  sqlite3_reset(part.statement);
  return status;
}

Status Prepared::execute(const char* text) {
  const int code = sqlite3_exec(database_, text, nullptr, nullptr, nullptr);
  return code == SQLITE_OK ? Status{} : Status{code, sqlite3_errmsg(database_)};
}

}  // namespace redlock::sqlite
