// How a call is to be treated while it waits. Whoever makes the call decides that once, so Admission need not
// know whether it serves a single lock, a part of a call for several, or an adoption.
#pragma once

#include <cstdint>

#include "lock/core/acquire/deadline.h"
#include "lock/core/messages/session_input.h"

namespace redlock::client {

// Identifies a *part*: one of several locks that a call takes together (multi_calls.h).
struct PartId {
  std::uint32_t slot = 0;
  std::uint32_t generation = 0;  // 0: identifies nothing

  [[nodiscard]] bool is_set() const { return generation != 0; }
};

// How the keys differ from those of an ordinary lock.
struct KeySpec {
  bool is_own = false;  // they are stored under core::kOwnKeys instead of the prefix, and have no holder note
  core::Millis extra_ttl{0};       // extensions ask for this much more, and the keys are never trimmed
  std::uint32_t token_prefix = 0;  // see core::LockRequest
};

struct CallSpec {
  std::uint64_t order = 0;  // calls that began earlier have smaller numbers
  core::CallMode mode = core::CallMode::wait;
  core::Sharing sharing = core::Sharing::exclusive;
  core::Deadline deadline{};
  std::optional<core::Instant> called_at{};  // empty: in this loop iteration
  core::Arrival arrival = core::kNoArrival;  // its position in the nodes' queues, if it has one of its own
  bool is_held = false;                      // another client is known to have the lock
  // If it has less time left than it needs after the grant, later calls go first.
  core::Micros time_needed{0};
  bool is_urgent = false;     // it keeps other locks idle, so it is not passed over, and throttled last
  bool has_siblings = false;  // calls with the same order enter the send window together
  int rounds = 1;             // how many rounds on the nodes its wait must cover
  bool joins_cohort = true;
  PartId part{};  // only returned by Admission::later_holder()
  KeySpec keys{};
};

}  // namespace redlock::client
