// Keeps a connection to the database: connects, creates the tables if they are missing, reads the facts for
// the guard, and reconnects with growing pauses when the connection ends. If the URL names several hosts, the
// link uses the one that is writable, and refuses if another server is writable too (rival_watch.h).
#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "databases/sql/access/connections.h"
#include "databases/sql/access/rival_watch.h"
#include "databases/sql/access/tables.h"
#include "databases/sql/driver/driver.h"
#include "lock/client/links/role_watch.h"
#include "lock/core/base/time.h"
#include "lock/core/guard/guard_facts.h"
#include "lock/net/link/host_context.h"
#include "lock/net/link/node_log.h"
#include "lock/net/link/reconnect.h"
#include "redlock/node_url.h"

namespace redlock::sql {

class Link {
 public:
  struct Events {
    std::function<void(const core::Verification&)> up;
    // An attempt to connect has failed, or the connection has ended. Statements without an outcome never get
    // one.
    std::function<void(Cause, const std::string& text, bool was_up)> down;
    std::function<void(std::string_view payload)> notified;
    std::function<void()> moved;  // deadline() has changed
  };

  Link(net::HostContext& shared, const NodeUrl& url, const Driver& driver, Events events);

  void start() { attempt(); }
  void close();
  // Ends a connection that does not answer any more.
  void cut(const std::string& why);

  // Returns null unless the link is up.
  [[nodiscard]] Connection* connection() const { return up_ ? connection_.get() : nullptr; }
  // The statement that returns the facts alone (driver.h).
  [[nodiscard]] const Statement& facts() const;
  // Whether the tables are missing. That stays true only in a read-only client (`read_only`), since any other
  // client creates them.
  [[nodiscard]] bool lacks_tables() const { return lacks_tables_; }
  // Call this when the server no longer takes writes. If the URL names other hosts, ends the connection to
  // try them, and returns true. Otherwise the link reconnects from time to time (role_watch.h).
  bool leave_standby();
  // Call this before a vote counts. If the other hosts were not watched lately, ends the connection to check
  // them, and returns true.
  bool leave_if_unwatched();
  Connections& connections() { return connections_; }
  // Whether the first attempt to connect has ended.
  [[nodiscard]] bool tried() const { return tried_; }
  // See net::NodeLink::delay().
  [[nodiscard]] std::string delay() const;
  // When to call expire(), on the transport clock.
  [[nodiscard]] std::optional<core::Micros> deadline() const;
  void expire(core::Micros now);
  // Frees connections that are closed. Call it at the end of a loop iteration.
  void tidy() { connections_.tidy(); }

 private:
  void attempt();
  void time_attempt(bool awaits_credentials);
  void check_hosts();
  void on_rival(const std::string& host);
  RivalWatch::Events rival_events();
  void read_facts();
  void on_missing_tables();
  void refuse(const Outcome& outcome);
  void fail(Cause cause, const std::string& text);
  void go_down(Cause cause, const std::string& text);
  void drop_connection();

  net::HostContext& shared_;
  const Driver& driver_;
  Events events_;
  net::NodeLog log_;
  net::Reconnect reconnect_;
  client::RoleWatch role_;
  Connections connections_;
  RivalWatch rivals_;
  std::unique_ptr<Connection> connection_;
  std::optional<core::Micros> deadline_;
  core::Micros up_since_{0};
  RestoreWait restore_;
  std::size_t failed_hosts_ = 0;  // in this attempt
  std::string failures_;          // the errors of these hosts
  bool lacks_tables_ = false;
  bool creates_tables_ = false;  // in this attempt
  bool awaits_credentials_ = false;
  bool up_ = false;
  bool tried_ = false;
  bool closed_ = false;
};

}  // namespace redlock::sql
