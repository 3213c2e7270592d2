// Makes SQLite known to the library at startup.
#include "databases/sql/driver/driver.h"

#include <memory>
#include <utility>

#include "databases/sqlite/connection.h"
#include "databases/sqlite/dialect.h"

namespace redlock::sqlite {
namespace {

std::unique_ptr<sql::Connection> connect(uv_loop_t* loop, const NodeUrl& url, const TlsOptions& /*tls*/,
                                         sql::Connection::Events events, sql::Access access) {
  return std::make_unique<Connection>(loop, url.path, std::move(events), access == sql::Access::read_only);
}

const bool kAdded = [] {
  sql::add_driver({.transport = NodeUrl::Transport::sqlite, .dialect = &dialect(), .connect = &connect});
  return true;
}();

}  // namespace
}  // namespace redlock::sqlite

// A linker drops a file of a static library that nobody refers to. Link with -u redlock_sqlite_driver.
extern "C" int redlock_sqlite_driver() {
  return redlock::sqlite::kAdded ? 1 : 0;
}
