// The timing of a *stalled* round: one that has no majority without nodes that are late. Such a round keeps
// waiting for them, and meanwhile repeats its request to the nodes that have failed. The repeats belong to
// the same round, so their votes count from its T0 (rules L9 and L10 in docs/internals/protocol.md).
#pragma once

#include <algorithm>

#include "lock/core/vote/validity.h"

namespace redlock::core {

// Enough to replace a closed connection on a local network.
inline constexpr Micros kFirstRetry{5000};

// The longest pause before failed nodes are asked again. It leaves a lease time for a dozen retries.
constexpr Micros retry_after(Millis ttl) {
  return std::clamp(Micros{ttl} / 20, kFirstRetry, Micros{500000});
}

// The age at which a round repeats its request next, if it does so at `age`.
constexpr Micros next_repeat(Micros age, Millis ttl) {
  return age + std::clamp(age / 4, kFirstRetry, retry_after(ttl));
}

// How long an attempt waits for late nodes, which is also the deadline of a call that only tries. A later
// grant would leave the holder too little time to extend the lease.
constexpr Micros stall_timeout(Millis ttl, Millis min_validity) {
  return std::min(wait_basis(ttl) * 3 / 4, Micros{ttl - min_validity} - drift(ttl));
}

}  // namespace redlock::core
