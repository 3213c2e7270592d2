// A connection to the database, whichever it is. sqlite.cpp, postgresql.cpp and mariadb.cpp implement it.
#pragma once

#include <cstdint>
#include <memory>
#include <stdexcept>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

namespace shop {

using Value = std::variant<std::int64_t, std::string>;
using Row = std::vector<std::string>;

struct Result {
  std::vector<Row> rows;
  std::int64_t changed = 0;  // rows that the statement changed
  std::int64_t new_key = 0;  // of an inserted row, if the database has no RETURNING
};

// The connection broke, or the database was too busy. The transaction is over. If this happens during COMMIT,
// nobody knows whether it took effect.
struct Interrupted : std::runtime_error {
  using std::runtime_error::runtime_error;
};

// What each database calls differently.
struct Dialect {
  std::string_view begin;       // begins a transaction that will write
  std::string_view serial_key;  // a column with a key that the database counts up
  std::string_view id;          // the type of a column with ids, which are compared byte by byte
  // These stand around "INTO table ... VALUES ...". If the key exists, the statement changes nothing.
  std::string_view insert;
  std::string_view unless_there;
  std::string_view returning_id = " RETURNING id";  // stands behind an INSERT
};

// One thread at a time may use a Database. Closing it ends its transaction without effect.
class Database {
 public:
  Database() = default;
  Database(const Database&) = delete;
  Database& operator=(const Database&) = delete;
  virtual ~Database() = default;

  // Runs one statement, with a value for each `?`. Throws Interrupted; other exceptions are mistakes in the
  // statement.
  virtual Result run(std::string_view sql, const std::vector<Value>& values = {}) = 0;
  [[nodiscard]] virtual const Dialect& dialect() const = 0;
};

// For databases that report errors as an SQLSTATE.
[[noreturn]] void fail(std::string_view state, const std::string& message);

// Takes effect with commit(), or not at all.
class Transaction {
 public:
  // If `real` is false, each statement takes effect at once: the safeguard `transaction` is missing.
  Transaction(Database& database, bool real);
  ~Transaction();
  Transaction(const Transaction&) = delete;
  Transaction& operator=(const Transaction&) = delete;
  void commit();

 private:
  Database& database_;
  bool open_;
};

// `url` is sqlite:PATH, postgresql://USER@HOST:PORT/NAME or the same with mariadb:// or mysql://. The
// password comes from the environment variable ORDER_DATABASE_PASSWORD, since every user of the machine can
// read a command line. Throws std::invalid_argument if the URL is wrong, and Interrupted if the database does
// not answer.
std::unique_ptr<Database> connect(const std::string& url);

std::unique_ptr<Database> connect_sqlite(const std::string& path);
std::unique_ptr<Database> connect_postgresql(const std::string& url, const char* password);
std::unique_ptr<Database> connect_mariadb(const std::string& url, const char* password);

}  // namespace shop
