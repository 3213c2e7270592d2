// A connection to a MariaDB or MySQL server. Another thread establishes it (connector.h). After that, it uses
// the non-blocking calls of the client library. That library executes one statement at a time, so the others
// are queued.
#pragma once

#include <uv.h>

#include <memory>

#include "databases/sql/driver/driver.h"

namespace redlock::mariadb {

std::unique_ptr<sql::Connection> connect(uv_loop_t* loop, const NodeUrl& url, const TlsOptions& tls,
                                         sql::Connection::Events events,
                                         sql::Access access = sql::Access::read_write);

}  // namespace redlock::mariadb
