// Rule L13 (docs/internals/protocol.md) for a caller that makes several calls in turn, has spent its time
// waiting for a holder, and sees only errors. lock/client/calls/wait_cause.h applies the rule within one
// call.
#pragma once

#include <algorithm>

#include "redlock/error.h"

namespace redlock::core {

// Returns true if that holder is the cause, although the final request ended with another error.
inline bool is_cut_short(const Error& final) {
  const auto late = std::ranges::count(final.nodes, Vote::unknown, &NodeReport::vote);
  return final.code == ErrorCode::too_slow && late <= (std::ssize(final.nodes) - 1) / 2;
}

}  // namespace redlock::core
