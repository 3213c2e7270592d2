#include "database.h"

#include <cstdlib>
#include <exception>
#include <regex>

namespace shop {

// The first two digits of an SQLSTATE are its class. These classes are mistakes of this program: wrong values
// (22), a violated constraint (23), and wrong SQL (42). Anything else may go away, such as a deadlock, a
// server that restarts, or a connection that an operator ended.
void fail(std::string_view state, const std::string& message) {
  for (const std::string_view ours : {"22", "23", "42"})
    if (state.starts_with(ours)) throw std::runtime_error(message);
  throw Interrupted(message);
}

Transaction::Transaction(Database& database, bool real) : database_(database), open_(real) {
  if (open_) database_.run(database_.dialect().begin);
}

Transaction::~Transaction() {
  if (!open_) return;
  try {
    database_.run("ROLLBACK");
  } catch (const std::exception&) {
    // The connection broke, which also ends the transaction.
  }
}

void Transaction::commit() {
  if (!open_) return;
  open_ = false;
  database_.run("COMMIT");
}

std::unique_ptr<Database> connect(const std::string& url) {
  if (std::regex_search(url, std::regex("://[^/@]*:[^/@]*@|password=")))
    throw std::invalid_argument("the password belongs into ORDER_DATABASE_PASSWORD, not into the URL");
  const char* password = std::getenv("ORDER_DATABASE_PASSWORD");
  if (url.starts_with("sqlite:")) return connect_sqlite(url.substr(7));
#ifdef ORDER_SERVICE_POSTGRESQL
  if (url.starts_with("postgresql://")) return connect_postgresql(url, password);
#endif
#ifdef ORDER_SERVICE_MARIADB
  if (url.starts_with("mariadb://") || url.starts_with("mysql://")) return connect_mariadb(url, password);
#endif
  static_cast<void>(password);
  throw std::invalid_argument("no database of this build has the URL '" + url + "'");
}

}  // namespace shop
