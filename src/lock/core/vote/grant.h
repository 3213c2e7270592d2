// Decides whether a lock is won. Two kinds of calls use it: an attempt on free keys (attempt.h), and a wait
// in the queue until keys are handed over (queue_wait.h). A lock is won when all of these conditions hold
// (docs/internals/protocol.md has the rules):
//   1. A majority of the configured nodes has voted for it (S6).
//   2. If the caller wants a fencing token, a majority has stored that token (S5).
//   3. The votes are valid for longer than the caller's minimum (S2).
// The decision depends only on the function's arguments, so it can be tested by itself.
#pragma once

#include <cstdint>

#include "lock/core/vote/fencing.h"
#include "lock/core/vote/validity.h"

namespace redlock::core {

// The votes for one token.
struct CountedVotes {
  int nodes = 0;                       // number of configured nodes, connected or not
  NodeSet counted{};                   // the nodes whose vote counts
  Instant end{};                       // when the votes expire, if all answer the same request
  const VoteEnds* ends = nullptr;      // when each vote expires, if they answer different requests
  const Counters* counters = nullptr;  // the nodes' fencing counters; null: no fencing token is wanted
};

struct Grant {
  enum class State : std::uint8_t {
    too_few_votes,  // no majority yet; the other fields are not set
    not_stored,     // too few nodes have stored the fencing token: raise the other counters to it
    too_short,      // the votes expire too soon for the caller
    won
  };
  State state = State::too_few_votes;
  Instant valid_until;           // until then, the votes of a majority are valid
  Fencing fencing = kNoFencing;  // the lock's fencing token; final once a majority has stored it
  NodeSet stored{};              // the nodes that have stored at least `fencing`
};

[[nodiscard]] Grant check_grant(const CountedVotes& votes, Micros min_validity, Instant now);

// Returns true if a lease until `valid_until` lasts longer than `min_validity`. It must also last longer than
// 2 ms, because the holder gives it up that long before its end (kSignalMargin). check_grant() cannot decide
// that, because the caller's max_hold may shorten the lease later.
[[nodiscard]] bool lasts_long_enough(Instant valid_until, Micros min_validity, Instant now);

}  // namespace redlock::core
