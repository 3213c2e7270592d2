// Executes the requests of a client on locks that a database keeps in a table, one row for each lock.
//
// Most locks are free or have a single holder, and nobody waits. One statement then does everything. Otherwise a
// request takes two statements: the first reads the row, src/protocol/record computes what becomes of it, and the second
// writes it, but only if nobody else has changed it in between. If somebody has, the request starts again. An
// extension by the only holder need not start again if just the queue has changed.
//
// Each statement is a transaction of its own. So a client that hangs blocks nobody, there are no deadlocks, and a
// connection pooler does no harm. A slow client is safe as well: the key's life counts from the time at which the row
// was read, and that is later than T0, from which the client counts its lease.
#pragma once

#include <string>

#include "core/base/time.h"
#include "core/messages/request.h"
#include "sql/access/locks.h"
#include "sql/driver/driver.h"

namespace redlock::sql {

class LockTable {
 public:
  using Done = Answered;

  explicit LockTable(const Driver& driver) : dialect_(*driver.dialect), has_index_(driver.version >= 3) {}

  // Calls `done` exactly once, never from inside the call. The connection must last until then.
  void execute(Connection& connection, const core::Request& request, const std::string& key, Done done);
  // Checks a hand-over message. The answer is `granted` if the message's token has the lock.
  void read_hand_over(Connection& connection, const std::string& key, const core::HandOverMessage& message,
                      Done done);
  // Shortens the life of a lock to `longest` if it is longer.
  void trim(Connection& connection, const std::string& key, const core::DeploymentSettings& ours);

 private:
  const Dialect& dialect_;
  bool has_index_;
};

}  // namespace redlock::sql
