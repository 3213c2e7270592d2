// Executes the requests of a client on locks that a database keeps in a table, one row for each lock.
//
// Most locks are free or have a single holder, and nobody waits. One statement then does everything.
// Otherwise a request takes two statements: the first reads the row, src/databases/record computes what
// becomes of it, and the second writes it, but only if nobody has changed the parts on which the result
// depends (row_update.h). If somebody has, the request starts again. A release soon after a hand-over skips
// the first statement, since the row has just been read.
//
// Each statement is a transaction of its own. So a client that hangs blocks nobody, there are no deadlocks,
// and a connection pooler does no harm. A slow client is safe as well: the key's TTL counts from the time at
// which the row was read, and that is later than T0, from which the client counts its lease.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <unordered_map>
#include <vector>

#include "databases/sql/access/lock_reply.h"
#include "databases/sql/driver/driver.h"
#include "databases/sql/table/row.h"
#include "lock/core/base/time.h"
#include "lock/core/messages/request.h"

namespace redlock::sql {

class LockTable {
 public:
  explicit LockTable(const Driver& driver) : driver_(driver), dialect_(*driver.dialect) {}

  // Call this for each new connection. If a row then comes from other tables, as during a restore, it is not
  // written.
  void expect_server(core::ServerId server);

  // Each share rewrites its lock's row, and only one of the clients that do so at a time succeeds. So a write
  // also stores the client's next requests for that lock, its *followers*.
  struct Follower {
    core::Request request;
    Answered done;
    core::Reply reply{};
  };
  using TakeFollowers = std::function<void(std::vector<Follower>&)>;  // appends those that have arrived
  [[nodiscard]] static bool may_share_write(const core::Request& request);

  // Calls `done` exactly once, never from inside the call, and then that of each follower. The connection
  // must last until then.
  void execute(Connection& connection, const core::Request& request, const std::string& key, Answered done,
               TakeFollowers take_followers = {});
  // Checks a hand-over message. The answer is `granted` if the message's token has the lock.
  void read_hand_over(Connection& connection, const std::string& key, const core::HandOverMessage& message,
                      Answered done);
  // Shortens the TTL of a lock to what `ours` allows if it is longer.
  void trim(Connection& connection, const std::string& key, const core::DeploymentSettings& ours);

 private:
  class Call;
  struct Snapshot {
    LockRow row;
    core::Reading reading;  // of the statement that read the row
  };

  void remember(const std::string& key, Snapshot snapshot);

  const Driver driver_;
  const Dialect& dialect_;
  std::optional<core::ServerId> server_;
  // The rows of contended locks as this client last saw them while holding the lock, until its next request.
  std::unordered_map<std::string, Snapshot> snapshots_;
};

}  // namespace redlock::sql
