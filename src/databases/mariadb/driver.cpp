// Makes MariaDB known to the library when the program starts.
#include "databases/sql/driver/driver.h"
#include "databases/mariadb/connection.h"
#include "databases/mariadb/dialect.h"

namespace redlock::mariadb {
namespace {

const bool kAdded = [] {
  sql::Driver driver;
  driver.transport = NodeUrl::Transport::mariadb;
  driver.dialect = &dialect();
  driver.sessions = &session_dialect();
  driver.connect = &connect;
  sql::add_driver(driver);
  return true;
}();

}  // namespace
}  // namespace redlock::mariadb

// A linker drops a file of a static library that nobody refers to. Link with -u redlock_mariadb_driver.
extern "C" int redlock_mariadb_driver() {
  return redlock::mariadb::kAdded ? 1 : 0;
}
