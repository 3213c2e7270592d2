// Decides when missing tables may be created, and creates them.
#pragma once

#include <atomic>
#include <functional>

#include "databases/sql/driver/driver.h"
#include "lock/core/base/time.h"

namespace redlock::sql {

// A restore drops the tables and creates them later, and fails if they exist by then. So a client that has
// seen the tables leaves them missing for ten minutes. With options::is_one_client, all instances in the
// process share their state.
class RestoreWait {
 public:
  static constexpr const char* kReason =
      "the lock tables were dropped; waiting up to 10 minutes before recreating them, in case a restore is "
      "in progress";

  void on_tables_seen() { deadline() = kPresent; }
  // Call this whenever the tables are missing. `now` is on the transport clock.
  [[nodiscard]] bool allows_creation(core::Micros now);

 private:
  static constexpr core::Micros kNeverSeen = core::Micros::min();
  static constexpr core::Micros kPresent = core::Micros::max();

  std::atomic<core::Micros>& deadline();

  std::atomic<core::Micros> own_deadline_{kNeverSeen};
};

// Calls `done` once, with the outcome of the last statement, or of the first one that failed. Creates nothing
// if the dialect vetoes it, as during a restore.
void create_tables(Connection& connection, const Driver& driver, std::function<void(const Outcome&)> done);

}  // namespace redlock::sql
