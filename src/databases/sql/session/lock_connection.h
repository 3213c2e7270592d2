// A connection that holds a session lock (session_locks.h), or waits for one. It accepts statements before it
// is up, and sends them once it is.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "databases/sql/access/connections.h"
#include "databases/sql/driver/driver.h"
#include "lock/core/base/time.h"

namespace redlock::sql {

class LockConnection {
 public:
  using Done = std::function<void(const Outcome&)>;
  using Ended = std::function<void(Cause, const std::string& text)>;

  LockConnection(Connections& connections, const SessionDialect& dialect)
      : connections_(connections), dialect_(dialect) {}
  // Closes the connection. No callback follows, so statements without an outcome never get one.
  ~LockConnection();
  LockConnection(const LockConnection&) = delete;
  LockConnection& operator=(const LockConnection&) = delete;

  // Begins to connect. Returns the reason if that is impossible.
  std::optional<std::string> open();
  // Sets what to call when the connection could not be made, or has ended. This callback and those of
  // statements may destroy this object.
  void when_ended(Ended ended) { ended_ = std::move(ended); }
  // `done` is not called if the connection ends first.
  void execute(const Statement& statement, Parameters parameters, Done done);
  // Makes the server end the session, and so free the lock, once it has received nothing for `time`.
  void limit_silence(core::Millis time, Done done);
  [[nodiscard]] core::Millis silence() const { return silence_; }

  // Call this only while the connection is up. That is certain once a statement has its outcome.
  [[nodiscard]] Connection& connection() { return *connection_; }

 private:
  struct Call {
    const Statement* statement;
    Parameters parameters;
    Done done;
  };

  void begin();
  void send(Call call);
  void end(Cause cause, const std::string& text) const;

  Connections& connections_;
  const SessionDialect& dialect_;
  Ended ended_;
  std::unique_ptr<Connection> connection_;
  std::vector<Call> waiting_;  // until the connection is up
  core::Millis silence_{0};    // the time last given to limit_silence()
  bool up_ = false;
};

}  // namespace redlock::sql
