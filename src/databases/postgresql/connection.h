// A connection to a PostgreSQL server, which uses only the non-blocking calls of libpq.
#pragma once

#include <uv.h>

#include <memory>

#include "databases/sql/driver/driver.h"

namespace redlock::postgresql {

std::unique_ptr<sql::Connection> connect(uv_loop_t* loop, const NodeUrl& url, const TlsOptions& tls,
                                         sql::Connection::Events events,
                                         sql::Access access = sql::Access::read_write);

}  // namespace redlock::postgresql
