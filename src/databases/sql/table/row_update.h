// Chooses the statement that stores a change to a lock's row. Each statement requires only that part of the
// row to be unchanged on which the change depends. So holders and waiters do not make each other retry,
// however many there are:
//
//   change                                   statement        must be unchanged
//   the only holder extends                  renew            owner, expiry and fencing counter
//   a waiter sends a heartbeat, or leaves    replace_waiter   its own entry
//   a waiter joins                           add_waiter       its place in the order of arrival
//   a hand-over, or a change of the shares   write_front      the holders, the counter and the queue's front
//   anything else                            write            the version
#pragma once

#include <string>

#include "databases/record/lock_record.h"
#include "databases/sql/driver/driver.h"
#include "databases/sql/table/row.h"

namespace redlock::sql {

struct RowUpdate {
  const Statement* statement = nullptr;
  Parameters parameters;
};

// `messages` are the hand-over messages, as JSON. The statement changes no row if it has lost a race.
RowUpdate plan_update(const Driver& driver, const std::string& key, const LockRow& before,
                      const record::LockRecord& after, const std::string& messages);
// Always chooses `write` or `insert`, and so uses only the version and source of `before`.
RowUpdate plan_rewrite(const Driver& driver, const std::string& key, const LockRow& before,
                       const record::LockRecord& after, const std::string& messages = "[]");

}  // namespace redlock::sql
