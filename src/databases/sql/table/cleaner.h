// Does this client's part of deleting old rows (sweep.h). It opens a separate connection while it does so, so
// that no request about a lock has to wait.
#pragma once

#include <memory>

#include "databases/sql/access/link.h"
#include "databases/sql/driver/driver.h"
#include "databases/sql/table/sweep.h"
#include "lock/core/base/time.h"
#include "lock/core/messages/reply.h"
#include "lock/core/messages/request.h"
#include "lock/net/link/host_context.h"
#include "lock/net/loop/wake_timer.h"

namespace redlock::sql {

// Whether a request with this reply may have added a row or a note.
bool may_add_rows(const core::Request& request, const core::Reply& reply, bool has_tables);

class Cleaner {
 public:
  Cleaner(net::HostContext& shared, Link& link, const Driver& driver);

  void on_new_row();
  // Call this when the client ends: it starts the work that is due without waiting for the pause.
  void hurry() { begin(); }
  [[nodiscard]] bool is_busy() const { return connection_ != nullptr; }
  void close();

 private:
  void on_timer();
  void begin();
  void next_page();
  void end();

  Link& link_;
  const Driver& driver_;
  SweepDebt debt_;
  net::WakeTimer timer_;  // ends the pause, or a page that takes too long
  std::unique_ptr<Connection> connection_;
  bool pauses_ = false;
};

}  // namespace redlock::sql
