// A prepared statement, and its execution without blocking. Each step returns the socket events for which the
// client library waits, as flags MYSQL_WAIT_..., or 0 when the execution is over.
#pragma once

#include <mysql.h>

#include <array>
#include <cstddef>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "databases/mariadb/product.h"
#include "databases/sql/driver/driver.h"

namespace redlock::mariadb {

// The text for one product (dialect.h). Its parameters are question marks without a number.
struct Translated {
  std::string text;
  std::vector<std::size_t> parameters;  // which parameter each question mark stands for, counted from 0
};
Translated translate(std::string_view written, Product product);

class Prepared {
 public:
  Prepared(MYSQL* session, const sql::Statement& statement, Product product);
  // Whether this product has no such statement.
  [[nodiscard]] bool is_empty() const { return translated_.text.empty(); }

  // `parameters` must exist until the execution is over. The server gets the text with the first execution.
  int start(const sql::Parameters& parameters);
  int go_on(int events);

  // ---- when it is over
  [[nodiscard]] unsigned error() const { return result_ == 0 ? 0 : mysql_stmt_errno(statement_.get()); }
  [[nodiscard]] const char* error_text() const { return mysql_stmt_error(statement_.get()); }
  // Whether the server may have executed the statement. False if an error came earlier.
  [[nodiscard]] bool was_sent() const { return step_ != Step::prepare; }
  // Returns the rows, as dialect.h says.
  sql::Outcome outcome();

 private:
  enum class Step : std::uint8_t { prepare, execute, store };
  struct Close {
    void operator()(MYSQL_STMT* statement) const { mysql_stmt_close(statement); }
  };
  // The buffer for one column of a result. A longer value is fetched by another call.
  struct Column {
    std::array<char, 200> bytes;
    unsigned long size;
    my_bool is_null;
    my_bool is_cut;
  };

  int next();
  int execute();
  int store();
  sql::Row row();

  std::unique_ptr<MYSQL_STMT, Close> statement_;
  Translated translated_;
  const sql::Parameters* parameters_ = nullptr;
  std::vector<MYSQL_BIND> values_;
  std::vector<Column> columns_;
  bool is_prepared_ = false;
  bool has_applied_ = false;  // the first column is called `applied`
  bool has_guard_ = false;    // the third one is called `guard`
  Step step_ = Step::prepare;
  int result_ = 0;  // of the library's latest call; 0: it succeeded
};

}  // namespace redlock::mariadb
