#include "databases/sql/access/tables.h"

#include <chrono>
#include <cstddef>
#include <utility>

#include "lock/config/one_client.h"

namespace redlock::sql {
namespace {

void create(Connection& connection, const Dialect& dialect, std::size_t next,
            std::function<void(const Outcome&)> done) {
  connection.execute(dialect.create[next], {},
                     [&connection, &dialect, next, done = std::move(done)](const Outcome& outcome) mutable {
                       // Another client may be creating the tables at the same time.
                       const bool again = outcome.end == Outcome::End::conflict;
                       if (outcome.end == Outcome::End::refused && outcome.cause == Cause::permission) {
                         Outcome refused = outcome;
                         refused.text =
                             "redlock's tables are missing and this user cannot create them; have an "
                             "administrator run the output of 'redlock init --print-sql'. Database error: " +
                             outcome.text;
                         return done(refused);
                       }
                       const bool failed = !again && outcome.end != Outcome::End::done;
                       if (failed || (!again && next + 1 == dialect.create.size())) return done(outcome);
                       create(connection, dialect, again ? next : next + 1, std::move(done));
                     });
}

}  // namespace

bool RestoreWait::allows_creation(core::Micros now) {
  constexpr std::chrono::minutes kRestoreTime{10};
  core::Micros present = kPresent;
  deadline().compare_exchange_strong(present, now + kRestoreTime);
  return now >= deadline().load();
}

std::atomic<core::Micros>& RestoreWait::deadline() {
  static constinit std::atomic<core::Micros> of_process{kNeverSeen};
  return options::is_one_client ? of_process : own_deadline_;
}

void create_tables(Connection& connection, const Driver& driver, std::function<void(const Outcome&)> done) {
  const Dialect& dialect = *driver.dialect;
  if (!driver.has(&Dialect::creation_veto)) return create(connection, dialect, 0, std::move(done));
  connection.execute(dialect.creation_veto, {},
                     [&connection, &dialect, done = std::move(done)](const Outcome& veto) {
                       // A hardened server may hide its sessions. That must not prevent the installation.
                       if (veto.end != Outcome::End::done && veto.cause != Cause::permission)
                         return done(veto);
                       if (veto.rows.empty()) return create(connection, dialect, 0, done);
                       // The tables have reappeared. A needless CREATE could arrive during the next restore.
                       if (!veto.rows.front().at(0)) return done(veto);
                       done({Outcome::End::refused, Cause::other, veto.rows.front().at(0).value_or("")});
                     });
}

}  // namespace redlock::sql
