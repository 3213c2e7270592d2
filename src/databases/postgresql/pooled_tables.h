// Chooses the lock tables behind a pooler. A pooled session may have a search_path or role other than its
// login's defaults. The pooler may set these for every client, or another application may have left them
// behind; the server cannot tell which. Released clients follow either the session or the defaults, so both
// are examined in each transaction:
//
// - If both lead to the same schema, the role with more privileges is used, and the default one in a tie.
// - If only the defaults lead to usable tables, they apply.
// - If only the session does, it applies, provided that the login can reach no other tables from another
//   session.
// - Otherwise, the statement is refused.
#pragma once

#include <array>
#include <string>

#include "databases/sql/driver/driver.h"

namespace redlock::postgresql {

// These precede set_up_transaction(), and remember the session's settings. The first takes its parameter.
const std::array<sql::Statement, 2>& examine_session();
// Follows set_up_transaction(), and takes the same parameter. Restores the session's settings if they apply.
// If the choice is ambiguous, hides all tables from the rest of the transaction.
const sql::Statement& choose_tables();

struct TableChoice {
  std::string refusal;  // empty unless the choice is ambiguous
  // The session and the defaults agree on writable tables. So the pooler selects no others, and later
  // sessions that differ can be reset without being examined.
  bool defaults_confirmed = false;
};
TableChoice read_choice(const sql::Row& row);

// Returns a FROM and a WHERE clause for the lock tables `c` that the login can read in any of its roles, or
// as `user`.
std::string reachable_tables(const std::string& user);

}  // namespace redlock::postgresql
