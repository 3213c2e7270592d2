// Functions that several kinds of request use to read their replies.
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

// Makes the reply for a granted lock with a fencing counter. `value` is the counter, or the error why there
// is none. The key has our token in both cases. But without a counter, the vote does not count for a client
// that needs a fencing token.
Interpreted granted_with_counter(const Value& value);
bool may_be_counter(const Value& value);

// True if the value is an array that has only integers, and at least one.
bool has_integers(const Value& value);
// Reads the reply of a script that has granted a share of a lock. `counter` is the fencing counter, which is
// there only if the client asked for a fencing token (`fenced`). `share` is a core::Share. If one of them is
// impossible, returns a protocol error that shows `value`, the whole reply.
Interpreted granted_share(const Value& value, std::int64_t counter, std::int64_t share, bool fenced);

// Reads kDone, kMissing or kHeldNoExpiry, which most scripts return.
Interpreted read_script_result(const Value& value);

}  // namespace redlock::redis
