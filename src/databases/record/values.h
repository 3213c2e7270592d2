// How a core::ValueRequest changes a lock and the agent's record for it (storage/core/value.h). Redis
// does the same in the scripts src/storage/redis/scripts/value_*.lua.
#pragma once

#include <optional>
#include <string>

#include "databases/record/lock_record.h"
#include "lock/core/messages/request.h"
#include "storage/core/value_request.h"

namespace redlock::record {

// The data outside the LockRecord that a ValueRequest needs. The node reads them before it calls execute().
struct ValueContext {
  // The record of the request's token. If that token is {}, the record of the token that has the lock.
  std::optional<core::ValueRecord> record{};
  bool owner_has_record = false;
  std::string note{};  // the holder note of the token that has the lock
  bool settling = false;
  core::Millis counter_ttl{0};  // of the marker that the name is a counter; 0: there is none
};

struct ValueResult {
  core::Reply reply{};
  std::string text{};  // the result of core::found_text(); empty if the request was granted
  // `ValueContext::record` has changed. The node must store it together with the lock, and keep it for
  // `record_ttl`.
  bool stores = false;
  // The lock was written, lengthened or released. The node must then also update the holder note.
  bool applied = false;
  core::Millis record_ttl{0};   // also that of the holder note
  bool stores_counter = false;  // `ValueContext::counter_ttl` has changed
};

// Executes the request at the time `now` of the node's clock.
ValueResult execute(LockRecord& lock, ValueContext& context, const core::ValueRequest& request,
                    core::Micros now, const Publish& publish = {}, Scripts scripts = {});

}  // namespace redlock::record
