// One statement on its way to a PostgreSQL server and back.
#pragma once

#include <libpq-fe.h>

#include <string>

#include "databases/sql/driver/driver.h"

namespace redlock::postgresql {

struct Call {
  const sql::Statement* statement = nullptr;  // if null, `text` is sent
  std::string text{};                         // a statement that is used once
  sql::Parameters parameters{};
  sql::Connection::Done done{};

  unsigned prepared = 0;   // the number of the prepared statement, or 0
  bool preparing = false;  // the server's next result is that of the preparation
  int until_choice = 0;    // the number of results up to that of choose_tables(), if it was sent
  bool failed = false;
  bool unsure = false;  // a synchronous replica did not confirm the commit
  sql::Outcome outcome{};

  // Takes the next result of this statement.
  void take(PGresult* result);
  // The server has confirmed the end of the transaction. Only now is the statement committed.
  void commit();
};

// Sends the statement and its parameters, without waiting. Returns false if the connection is broken.
bool send_prepare(PGconn* connection, const Call& call);
bool send(PGconn* connection, const Call& call);

}  // namespace redlock::postgresql
