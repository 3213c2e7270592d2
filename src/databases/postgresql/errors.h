// What the errors of PostgreSQL mean for a lock node.
#pragma once

#include <libpq-fe.h>

#include <string>
#include <string_view>

#include "databases/sql/driver/driver.h"
#include "redlock/error.h"

namespace redlock::postgresql {

// `state` is a SQLSTATE, five characters that PostgreSQL documents in its appendix A.
Cause cause_of(std::string_view state);
// Fills in `end`, `cause` and `text` for a statement that the server refused.
void refuse(const PGresult* error, sql::Outcome& outcome);

struct Failure {
  Cause cause = Cause::not_connected;
  std::string text;  // one line
};
// Why a connection could not be made, or ended. `connection` must have the verbosity PQERRORS_VERBOSE: libpq
// returns the SQLSTATE of such an error only as a part of the text.
Failure failure_of(const PGconn* connection);

}  // namespace redlock::postgresql
