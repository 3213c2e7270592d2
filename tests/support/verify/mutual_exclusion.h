// Checks the rules S1 and S10 of docs/internals/protocol.md: a lock never has two valid leases at the same
// time, even if both belong to the same process. One may begin at the instant at which the other ends.
//
// There are two exceptions. Readers may have the lock together. And as many clients may have a permit as
// there are permits. While clients know different numbers of permits, the largest one counts.
//
// A hold is the time for which one client had a lock (history.h).
#pragma once

#include <string>
#include <vector>

#include "tests/support/verify/history.h"

namespace redlock::verify {

struct Overlap {
  Hold first;   // granted first
  Hold second;  // granted while the first was still held
  [[nodiscard]] TrueTime from() const { return second.granted; }
  [[nodiscard]] TrueTime to() const;
};

// Returns each hold that began during an earlier one although these rules forbid it, together with the
// earlier one. If it conflicts with several earlier holds, the one that ended last is returned.
[[nodiscard]] std::vector<Overlap> overlaps(const History& history);

// Returns the two holds as a table, and for how long they overlapped.
[[nodiscard]] std::string describe(const Overlap& overlap);

}  // namespace redlock::verify
