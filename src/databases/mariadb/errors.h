// What the errors of MariaDB mean for a lock node. The numbers below 2000 and above 3000 are those of the
// server (mysqld_error.h), the others those of its client library (errmsg.h).
#pragma once

#include <string>

#include "databases/sql/driver/driver.h"
#include "redlock/error.h"

namespace redlock::mariadb {

struct Failure {
  Cause cause = Cause::none;
  std::string text;
};

Cause cause_of(unsigned number);
// Whether the connection is of no use after this error.
bool ends_connection(unsigned number);
// The outcome of a statement that was not executed.
sql::Outcome refusal(unsigned number, std::string text);

}  // namespace redlock::mariadb
