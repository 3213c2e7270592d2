// How a core::ValueRequest changes a lock and the agent's record for it (core/messages/value.h). Redis does the same in the
// scripts src/redis/scripts/value_*.lua.
#pragma once

#include <optional>
#include <string>

#include "core/messages/request.h"
#include "core/messages/value.h"
#include "record/lock_record.h"

namespace redlock::record {

// What a node has beside the lock.
struct Beside {
  // Of the request's token. If that is {}, of the token that has the lock.
  std::optional<core::ValueRecord> record{};
  bool owner_has_record = false;
  std::string note{};  // about the token that has the lock
  bool settling = false;
};

struct ValueResult {
  core::Reply reply{};
  std::string text{};  // see core::Found
  // `Beside::record` has changed. The node stores it together with the lock, for core::longest_life().
  bool stores = false;
  // The node has taken a write or a release. It also updates the holder's note and the list of long locks.
  bool applied = false;
};

// Executes any step but `overdue`, at the time `now` of the node's clock.
ValueResult execute(LockRecord& lock, Beside& beside, const core::ValueRequest& request, core::Micros now,
                    const Publish& publish = {}, Scripts scripts = {});

}  // namespace redlock::record
