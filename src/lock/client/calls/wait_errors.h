// The error of a call that ends while it still waits in a local queue (rule L13 in
// docs/internals/protocol.md).
#pragma once

#include "lock/client/calls/local_queue.h"
#include "lock/client/calls/sessions.h"

namespace redlock::client {

[[nodiscard]] Error never_sent();
[[nodiscard]] Error why_waiting(const Call& call, const Sessions& sessions, const Scheduler& scheduler);

// Whether the queue's tries are behind a holder, or behind a request that is known to be getting nowhere.
[[nodiscard]] bool is_futile_to_try(const LocalQueue& queue);

}  // namespace redlock::client
