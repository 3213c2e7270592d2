// Locks that belong to a connection (`?lock=session`). The server frees such a lock when the connection ends,
// for whatever reason. Each lock that this client has or waits for needs a connection of its own, since a
// connection waits for one lock at a time, and locks that share a connection would be lost together.
//
// A lease must never outlast the lock. So the server may end a session only after it has received nothing for
// as long as the lease lasts. The server counts that time from the latest statement that it executed, and the
// client counts the lease from before it sent that statement. Each extension is therefore a statement on the
// lock's connection, which also proves that the connection still exists.
//
// If the connection has ended, the lock may have had another holder since. So the lock is never taken again
// for the same lease: the client learns at once that the lease is lost.
#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "databases/sql/access/connections.h"
#include "databases/sql/access/lock_reply.h"
#include "databases/sql/access/tables.h"
#include "databases/sql/driver/driver.h"
#include "databases/sql/session/lock_connection.h"
#include "databases/sql/table/lock_table.h"
#include "lock/core/base/time.h"
#include "lock/core/messages/request.h"
#include "lock/net/link/host_context.h"
#include "lock/net/loop/wake_timer.h"

namespace redlock::sql {

class SessionLocks {
 public:
  struct Events {
    // Calls the function at the end of the loop iteration.
    std::function<void(std::function<void()>)> later;
    // A request that waits in the server's queue has got the lock.
    std::function<void(const std::string& key, const core::HandOverMessage&)> handed_over;
    // The connection of a lock has ended.
    std::function<void(const std::string& key, Token, const std::string& why)> lost;
  };

  SessionLocks(net::HostContext& shared, const NodeUrl& url, const Driver& driver, Events events);

  // Calls `done` once, never from inside the call. After close() it is not called.
  void execute(const core::Request& request, const std::string& key, Answered done);
  void close();

 private:
  enum class State : std::uint8_t {
    taking,    // asks whether the lock is free
    waiting,   // is in the server's queue
    counting,  // has the lock, and gets the fencing token
    held,
    leaving  // gives the lock back
  };
  struct Lock {
    std::string key;
    Token token;
    core::Millis ttl{0};
    core::Fencing proposal = core::kNoFencing;
    core::Millis max_ttl{0};
    std::optional<core::EnterRequest> enter{};  // the latest heartbeat of a request that waits
    core::Fencing fencing = core::kNoFencing;
    State state = State::taking;
    core::Instant until{};  // when to close the connection, unless something happens before
    Answered done{};        // the answer to the request in progress
    bool reused = false;    // the connection had another lock before
    std::unique_ptr<LockConnection> connection{};
  };
  // A connection without a lock. It is kept for a while, since a new one costs several round trips.
  struct Idle {
    std::unique_ptr<LockConnection> connection;
    core::Instant until;
  };

  void begin(Lock wanted, Answered done);
  std::optional<std::string> connect(Lock& lock);
  void take(Lock& lock);
  void on_taken(Lock& lock, const Outcome& outcome);
  void wait(Lock& lock);
  void on_waited(Lock& lock, const Outcome& outcome);
  void confirm(Lock& lock, core::Millis silence, std::function<void()> confirmed);
  void count(Lock& lock, bool may_create);
  void won(Lock& lock);
  void renew(Lock& lock, const core::EnterRequest& enter, Answered done);
  void extend(Lock& lock, core::Millis ttl, Answered done);
  void raise(Lock& lock, const core::RaiseRequest& request, Answered done);
  void give(Lock& lock, Answered done);
  void on_ended(Lock& lock, Cause cause, const std::string& text);

  Lock* find(const std::string& key, Token token);
  std::unique_ptr<Lock> extract(const Lock& lock);
  void drop(const Lock& lock, LockReply answer);
  void keep(const Lock& lock);
  void answer_later(const Answered& done, LockReply answer);
  void set_timer();
  void on_timer();

  Events events_;
  const Driver& driver_;
  const SessionDialect& dialect_;
  const std::size_t max_connections_;
  LockTable table_;  // has the fencing counters
  RestoreWait restore_;
  Connections connections_;
  const core::Millis answer_time_;  // how long a statement may take that does not wait for a lock
  net::WakeTimer timer_;
  std::vector<std::unique_ptr<Lock>> locks_;
  std::vector<Idle> idle_;
};

}  // namespace redlock::sql
