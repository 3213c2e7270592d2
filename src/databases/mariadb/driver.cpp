// Makes MariaDB known to the library at startup.
#include "databases/sql/driver/driver.h"
#include "databases/mariadb/connection.h"
#include "databases/mariadb/dialect.h"

namespace redlock::mariadb {
namespace {

const bool kAdded = [] {
  sql::add_driver({.transport = NodeUrl::Transport::mariadb,
                   .dialect = &dialect(),
                   .sessions = &session_dialect(),
                   .connect = &connect});
  return true;
}();

}  // namespace
}  // namespace redlock::mariadb

// A linker drops a file of a static library that nobody refers to. Link with -u redlock_mariadb_driver.
extern "C" int redlock_mariadb_driver() {
  return redlock::mariadb::kAdded ? 1 : 0;
}
