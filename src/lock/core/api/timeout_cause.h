// Decides why a call has run out of time (rule L13 in docs/internals/protocol.md). Applications skip a job on
// `contended`, and raise an alarm otherwise, so every kind of call must decide this alike.
#pragma once

#include <algorithm>

#include "lock/core/base/time.h"
#include "redlock/error.h"

namespace redlock::core {

struct TimeoutEvidence {
  ErrorCode seen = ErrorCode::too_slow;  // what the nodes' latest answers show; see Votes::reason()
  bool is_stall = false;                 // further answers might have shown something else
  bool is_confirmed = false;             // `seen` is not just left over from an earlier request or a minority
  bool has_recent_holder = false;        // the call has waited for a holder until shortly before its deadline
};

// Healthy nodes are late now and then, so a stall is not blamed just after a holder. But on hung nodes, a
// series of requests may each be withdrawn before it learns anything, so the news of a holder must not last.
constexpr ErrorCode timeout_cause(const TimeoutEvidence& evidence) {
  if (evidence.has_recent_holder) return evidence.is_stall ? ErrorCode::contended : evidence.seen;
  const bool is_outdated = evidence.seen == ErrorCode::contended && !evidence.is_confirmed;
  return is_outdated ? ErrorCode::too_slow : evidence.seen;
}

// For how long a holder counts as recent, for a call that waits for `timeout`.
constexpr Micros holder_memory(Micros timeout) {
  return std::min<Micros>(timeout / 2, std::chrono::seconds(1));
}

// For a call that makes several requests in turn, and has spent its time waiting for a holder. Returns true
// if that holder is the cause, although the final request ended with another error.
inline bool is_cut_short(const Error& final) {
  const auto late = std::ranges::count(final.nodes, Vote::unknown, &NodeReport::vote);
  const bool majority_is_late = late > (std::ssize(final.nodes) - 1) / 2;
  return final.code != timeout_cause({.seen = final.code,
                                      .is_stall = final.code == ErrorCode::too_slow,
                                      .is_confirmed = true,
                                      .has_recent_holder = !majority_is_late});
}

}  // namespace redlock::core
