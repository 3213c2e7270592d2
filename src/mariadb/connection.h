// A connection to a MariaDB or MySQL server. Another thread makes it (connector.h). Then it uses the calls of the client
// library that do not block. The library executes one statement at a time, so the others wait here.
#pragma once

#include <uv.h>

#include <memory>

#include "sql/driver/driver.h"

namespace redlock::mariadb {

std::unique_ptr<sql::Connection> connect(uv_loop_t* loop, const NodeUrl& url, const TlsOptions& tls,
                                         sql::Connection::Events events);

}  // namespace redlock::mariadb
