// Checks a part of rule L5 of docs/internals/protocol.md: if somebody waits for a free lock, it is soon
// granted.
//
// Time counts as a stall while a client waits although it could get the lock. It could if a quorum can vote,
// no lease is valid, and no dead or stopped client can have left a key. The caller finds out these times,
// because simulated and real runs record them in different ways.
#pragma once

#include <string>
#include <vector>

#include "tests/support/verify/spans.h"

namespace redlock::verify {

struct Demand {
  std::string name;
  Spans wanted;  // when a client waits; unsorted spans, which may overlap
  Spans taken;   // when a lease is valid, or a key may be left over; also unsorted
  // When the lock was granted. A grant ends a stall, even if its lease ended at once.
  std::vector<TrueTime> grants;
};

struct Stall {
  std::string name;
  TrueTime from{0};
  TrueTime to{0};
  [[nodiscard]] TrueTime length() const { return to - from; }
};

// Returns the stalls of at least `min`, longest first. `ready` are the times in which a quorum could vote.
// They must be merged (spans.h).
[[nodiscard]] std::vector<Stall> stalls(const Demand& demand, const Spans& ready, TrueTime min);

}  // namespace redlock::verify
