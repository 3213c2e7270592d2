// Makes PostgreSQL known to the library at startup.
#include "databases/sql/driver/driver.h"
#include "databases/postgresql/connection.h"
#include "databases/postgresql/dialect.h"

namespace redlock::postgresql {
namespace {

const bool kAdded = [] {
  sql::add_driver({.transport = NodeUrl::Transport::postgresql,
                   .dialect = &dialect(),
                   .sessions = &session_dialect(),
                   .connect = &connect});
  return true;
}();

}  // namespace
}  // namespace redlock::postgresql

// A linker drops a file of a static library that nobody refers to. Link with -u redlock_postgresql_driver.
extern "C" int redlock_postgresql_driver() {
  return redlock::postgresql::kAdded ? 1 : 0;
}
