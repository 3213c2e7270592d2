// Chooses the call of a local queue for which the nodes are asked (docs/internals/waiting.md, "The local
// queue"). These functions change nothing.
#pragma once

#include <functional>

#include "lock/client/calls/local_queue.h"

namespace redlock::client {

struct Timing {
  core::Instant now;
  core::Micros round_trip{0};
};
// Most choices do not depend on the time, so the clocks are read only on demand.
using ReadTiming = std::function<Timing()>;

// The oldest waiting call that could still use the lock, or null.
[[nodiscard]] Call* oldest_waiter(const LocalQueue& queue, const ReadTiming& timing);

// The call for which the next request is made, or null if the queue has no calls.
[[nodiscard]] Call* call_for_new_request(const LocalQueue& queue, const ReadTiming& timing);

struct Reassignment {
  Call* call = nullptr;                      // null if the request does not suit the call that is next
  core::Arrival arrival = core::kNoArrival;  // the position of the oldest waiter, if it has its own
};
// The call that the queue's current request should serve.
[[nodiscard]] Reassignment call_for_current_request(const LocalQueue& queue, const ReadTiming& timing);

// Returns the first waiting call that may ask for a share together with its group, or null.
Call* first_joiner(const LocalQueue& queue, core::Micros latency, core::Instant now);

}  // namespace redlock::client
