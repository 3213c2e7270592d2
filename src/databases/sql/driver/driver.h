// The interface that a driver implements, so that a database can serve as a lock node. There is one driver
// for each kind of database, in an optional component of its own (docs/operate/databases.md).
// src/databases/sql has everything that the drivers share. Neither src/databases/sql nor a driver may block
// the loop's thread.
//
// A driver is linked statically, and may meet a later shared library. So this interface has a version, and
// uses nothing but the standard library, libuv and public types. The functions that src/lock/os exports are
// also part of it.
#pragma once

#include <uv.h>

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "lock/config/text/tls_name.h"
#include "redlock/error.h"
#include "redlock/export.h"
#include "redlock/node_url.h"
#include "redlock/options.h"

namespace redlock::sql {

using options::tls_name;  // inline, so a driver does not link to it

// A parameter of a statement. `Bytes` is for columns of arbitrary bytes, such as the key of a lock.
struct Bytes {
  std::string bytes;
};
using Parameter = std::variant<std::nullptr_t, std::int64_t, std::string, Bytes>;
using Parameters = std::vector<Parameter>;

// A value that the database returned: NULL or text. Numbers are decimal, columns of bytes are the bytes.
using Cell = std::optional<std::string>;
using Row = std::vector<Cell>;

struct Outcome {
  enum class End : std::uint8_t {
    done,      // executed and committed
    conflict,  // not executed, because of another transaction; the same statement may work now
    refused,   // not executed; `cause` and `text` say why. `missing`: there is no such table
    unknown    // the connection ended first: the statement was executed, or it was not
  };
  End end = End::unknown;
  Cause cause = Cause::none;
  std::string text{};  // the server's message
  std::vector<Row> rows{};
  std::int64_t changed = 0;  // how many rows the statement inserted, updated or deleted
};

// The text of a statement. Parameters are $1, $2 and so on, and each may occur several times. A driver
// prepares a statement when a connection first uses it, and later recognizes it by the address of this
// object.
struct Statement {
  std::string text;
};

// One connection to a database. Only the loop's thread may use it. It calls back only from the loop, never
// from inside a call.
class Connection {
 public:
  struct Events {
    // The connection can execute statements.
    std::function<void()> ready;
    // The connection could not be made, or has ended. All statements have their outcome by then.
    std::function<void(Cause, std::string text)> ended;
    // Another client has sent `payload` to a channel to which this connection listens.
    std::function<void(std::string_view channel, std::string_view payload)> notified;
  };
  using Done = std::function<void(Outcome)>;

  Connection() = default;
  Connection(const Connection&) = delete;
  Connection& operator=(const Connection&) = delete;
  virtual ~Connection() = default;

  // Executes the statement after all earlier ones, as a transaction of its own. `statement` must exist as
  // long as the connection. Call this only between `ready` and `ended`.
  virtual void execute(const Statement& statement, Parameters parameters, Done done) = 0;
  // Subscribes to the messages that are sent to this channel from now on. `done` is called once the
  // subscription is active. Returns false if the database sends no messages, or if a pooler would lose them.
  virtual bool listen(std::string_view channel, Done done) = 0;
  // Cuts the connection without waiting for the server. Afterwards, neither events nor outcomes are
  // delivered. The object must exist until `closed` is called, which may destroy it.
  virtual void close(std::function<void()> closed) = 0;
  // Whether a connection pooler may run each statement on another connection to the server.
  [[nodiscard]] virtual bool is_pooled() const { return false; }
  // Whether the messages of all other clients arrive. If not, the client also polls for hand-overs.
  [[nodiscard]] virtual bool hears_all() const { return true; }
  // Whether this mark, which names another server, may be replaced. If not, a new connection has to decide.
  [[nodiscard]] virtual bool may_replace(std::string_view /*mark*/) const { return true; }
};

// The statements for lock nodes that keep locks in a table, in the language of one database.
//
// Most of them return *facts* first, which the guard needs (lock/core/guard/guard_facts.h):
//
//   clock      the server's wall clock, in microseconds since 1970
//   server     a text that identifies the server's data; another server, or another copy, has another one.
//              It also changes if this connection must no longer be used
//   history    a text that changes when a replica is promoted, since it may lack the latest rows
//   writable   1, or 0 for a replica
//   mark       the guard's mark, or NULL
//   settles    until when the node settles, in milliseconds since 1970, or NULL
//
// A lock's row has these columns:
//
//   name       the key: the prefix and the lock's name, as bytes
//   version    counts the changes, except for heartbeats. It begins with the clock in microseconds, so a row
//              that was deleted and made anew never has a version that somebody has read before
//   owner      the token of the holder, or NULL; also NULL if several clients share the lock
//   expires    until when the lock is taken, in milliseconds since 1970
//   fence      the fencing counter; 0 if nobody has asked for a fencing token
//   more       who waits, and who shares the lock; NULL in the simple case
//   used       when the row was changed, in milliseconds since 1970; each statement sets it
//
// A restore or a failover between a read and its write can bring back a version that was overwritten. So
// `insert`, `write`, `write_value`, `renew` and the queue statements take one more parameter after those
// listed: the row's *source*, which is the facts `server` and `history` concatenated. Unless it is NULL, they
// change nothing if these facts are different now. MariaDB compares only the id of the server, since only its
// `facts` statement detects a restore.
struct Dialect {
  // The statements that delete those rows of one table that nobody has used for a day. Neither needs an index
  // besides the primary key.
  struct Cleaning {
    // $1 key, $2 how many. Returns the next keys after $1, each with 1 if its row is old.
    Statement page;
    Statement remove;  // $1 first key, $2 last key. Deletes the old rows in this range
  };

  std::vector<Statement> create;  // make the tables unless they exist
  Statement facts;                // returns the facts, and then why this connection must not be used, or NULL

  // ---- any request: read the row, then write it if nobody else did in between
  // $1 key. Returns facts, version, owner, expires, fence, more. Without a row, the last five are NULL. If
  // the database sends messages, the clock must not be older than the row: a hand-over counts from a
  // heartbeat in that row.
  Statement read;
  // $1 key, $2 owner, $3 expires, $4 fence, $5 more, $6 messages. Changes nothing if there is a row.
  // `messages` is a JSON array of [channel, payload], sent together with the change by databases that can.
  // Both are printable ASCII without quotes and backslashes.
  Statement insert;
  // $1 key, $2 version, $3 owner, $4 expires, $5 fence, $6 more, $7 messages. Changes the row if it has this
  // version, and gives it the next one.
  Statement write;

  // ---- one statement for the simple case, in which `more` is NULL. It returns no row if the case is not
  // simple. On MySQL it never returns one. The client then reads and writes the row as above.
  // $1 key, $2 token, $3 ttl in ms, $4 proposed fencing token or 0, $5 how far it may be from the clock, in
  // us. Takes the lock if it is free. With a proposal, the fencing counter becomes the larger one of two
  // values: the counter plus one, and the proposal within its limits. Returns facts and the fencing counter.
  Statement acquire;
  // $1 key, $2 token, $3 ttl in ms, $4 wanted fencing counter or 0, $5 how far it may be ahead of the clock,
  // in us. If the token has the lock: extends it, never shortens it; raises the counter, never lowers it, and
  // leaves it as it is if the wanted value is too far ahead. Returns facts. Also works if the lock has a
  // queue.
  Statement extend;
  // $1 key, $2 token. Changes one row, and frees the lock, if the token has it. Otherwise changes none.
  Statement release;
  // Like `release`, but deletes the row. For trial votes, whose keys have no fencing counter to keep.
  Statement discard;

  // ---- the guard
  // $1 expected mark, $2 new mark. Changes the mark if it is as expected.
  Statement remark;
  // $1 expected mark or NULL, $2 new mark, $3 duration in ms. Sets the mark if it is as expected, and makes
  // the node settle at least that long from now.
  Statement settle;
  // $1 expected mark or NULL, $2 new mark. Sets the mark if it is as expected, and ends settling.
  Statement ready;
  // Returns the fact `writable`, and a text that tells this running server from every other, even from a
  // copy. Needs no tables. Empty if a URL cannot name several hosts.
  Statement instance;
  // Deletes the time until which the node settled, once it has passed. Otherwise the node would settle again
  // if its clock was set back.
  Statement settled;

  // ---- notes that holders store about themselves, and administration
  Statement note;     // $1 token, $2 text, $3 TTL in ms
  Statement prolong;  // $1 token, $2 TTL in ms
  Statement forget;   // $1 token
  Statement notes;    // $1 token; returns the text of the note unless it has expired
  // $1 key, $2 how many. Returns the next keys after $1, in order, of locks that somebody holds or waits for.
  Statement list;
  Statement about;  // returns the product, such as PostgreSQL, and its version

  // ---- for the agent, which stores its records (storage/core/value.h) as notes
  // $1 key, $2 token, or NULL for the token of the lock's owner, $3 name of a note. Returns the columns of
  // `read`, and four more: the text of the note value1:TOKEN, any value if the note value1:OWNER exists, the
  // text of the note OWNER, and the TTL in ms of the note $3. Each is NULL if its note is missing or has
  // expired.
  Statement read_value;
  // $1 to $6 as for `write`, $7 name of a note, $8 its text, $9 its TTL in ms, $10 messages. Changes both the
  // lock's row and the note, or neither.
  Statement write_value;
  // $1, $2 names of notes, $3 how many. Reads the index of long locks (storage/core/long_index.h): the live
  // notes between these names. Returns each note's text, and the owner and TTL of its lock.
  Statement index;

  // ---- maintenance and renewal
  Statement bare_facts;  // returns facts without needing the tables; mark and settles are NULL
  Cleaning old_rows;
  Cleaning old_notes;  // empty if the notes are among the rows
  // $1 key, $2 owner, $3 expires, $4 fence, all as they were read; $5 new expires, $6 new fence. Changes the
  // row if it still has the first four, and gives it the next version. Leaves `more` as it is, so waiters
  // cannot make it fail.
  Statement renew;

  // ---- the queue
  // The next three statements change some lines of `more` (databases/record/record_text.h), whatever other
  // clients have done to the rest. They are empty for a database without network latency, where `write`
  // seldom loses a race.
  //
  // $1 key, $2 a waiter's line, $3 its new line or an empty text, $4 the queue's minimum expiry, $5 what to
  // add to the version. Changes the row if it has the line $2.
  Statement replace_waiter;
  // $1 key, $2 the beginning of the next waiter's line or kQueueEnd, $3 the new line, $4 the queue's minimum
  // expiry, $5 the waiter's arrival, $6 its id between spaces, $7 the queue's capacity, $8 an empty queue,
  // which stands in for NULL. Inserts the line before $2 if there is a queue that has room and lacks $6. The
  // preceding waiter must have arrived earlier; if there is none, the lock must have an owner.
  Statement add_waiter;
  // $1 key; as they were read: $2 owner or an empty text, $3 the owner's expiry, $4 fence, $5 a LIKE pattern
  // for `more`; $6 owner, $7 expires, $8 fence, $9 and $10 the new text before and after the queue's expiry,
  // $11 the position in `more`, from 1, of the rest that stays, $12 messages.
  Statement write_front;

  // ---- diagnosis
  // Returns a row with the reason if missing tables must not be created now, or with NULL if all exist. May
  // be empty.
  Statement creation_veto;
  // A privilege that locking needs. `check` changes nothing, but is refused without the privilege.
  struct Privilege {
    std::string name;
    std::string table;
    Statement check;
  };
  std::vector<Privilege> privileges;
  // Returns the tables' schema and the user, both quoted for GRANT. An optional third column names another
  // schema with lock tables, if a pooled connection's settings could select it.
  Statement grantee;
  // Changes nothing, but waits while another session has locked the table against writes. May be empty.
  Statement write_probe;
  // Changes nothing. Returns a row with the reason if a commit would wait for a replica that is away. May be
  // empty.
  Statement commit_veto;
  std::string blocked_hint;  // for messages: what usually blocks writes, and the remedy
};

inline constexpr std::string_view kQueueEnd = ".";  // does not occur in `more`

// A read-only connection creates no file, and changes nothing while it connects.
enum class Access : std::uint8_t { read_write, read_only };

// The statements for locks that belong to a connection (`?lock=session`). The server frees them when the
// connection ends.
struct SessionDialect {
  Statement take;  // $1 key. Returns 1 if the lock was free, 0 if not, and -1 if the server is not writable
  Statement wait;  // $1 key, $2 the limit in ms. Waits in the server's queue. Returns 1, or 0 if it gave up
  Statement give;  // $1 key. Returns 1 if this connection had the lock
  // $1 time in ms. Makes the server end the connection once it has received nothing for that long, but no
  // earlier.
  Statement limit;
  Statement facts;  // like Dialect::facts, with NULL for mark and settles
};

struct Driver {
  static constexpr int kVersion = 5;  // a new version also needs a new SONAME
  int version = kVersion;
  NodeUrl::Transport transport{};
  const Dialect* dialect = nullptr;
  const SessionDialect* sessions = nullptr;  // null if the database has no such locks
  std::unique_ptr<Connection> (*connect)(uv_loop_t* loop, const NodeUrl& url, const TlsOptions& tls,
                                         Connection::Events events, Access access) = nullptr;

  // Whether the dialect has this optional statement.
  [[nodiscard]] bool has(Statement Dialect::*statement) const { return !(dialect->*statement).text.empty(); }
};

// Makes the driver known to the library. A component calls this at startup. Ignores a driver of
// another version: a URL of its kind is then refused.
REDLOCK_API void add_driver(const Driver& driver);

}  // namespace redlock::sql
