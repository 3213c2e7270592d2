// Functions that make the results of interpret(), also for a guest's requests.
//
// If a reply has a type that the command never returns, it may belong to another request. It could then count
// as a vote that no node gave. So it is a protocol error, and the connection ends.
#pragma once

#include "lock/core/messages/reply.h"
#include "lock/redis/codec.h"

namespace redlock::redis {

Interpreted plain(core::ReplyKind kind, Cause cause = Cause::none);

// Makes the reply for a key that has another client's token. `time_left` is negative if the time is unknown.
Interpreted held(core::Millis time_left);

Interpreted protocol_error(const Value& value);

// Makes the reply for an error. After an error, the lock's key is unchanged, since scripts write it last.
// Only enter.lua may fail half way. So the client always removes the key that enter.lua may have left
// (lock/core/messages/write_set.h).
Interpreted refused(const Value& value, bool is_script);

// Returns whether a script can report `skipped` together with this value of the fencing counter.
bool may_have_skipped(core::Fencing counter, std::int64_t skipped);

}  // namespace redlock::redis
