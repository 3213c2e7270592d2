// Checks rule S5 of docs/internals/protocol.md: fencing tokens strictly increase in the order in which leases
// are granted. The order must hold for leases that ended long ago, too, because a former holder may still be
// about to write.
//
// A hold is the time for which one client had a lock (history.h).
#pragma once

#include <string>
#include <vector>

#include "tests/support/verify/history.h"

namespace redlock::verify {

struct Disorder {
  Hold first;   // granted first
  Hold second;  // granted later, with a fencing token that is not larger
};

// Returns each hold whose fencing token is not larger than those of all earlier holds of the same lock.
// `first` is then the earlier hold with the largest token. Holds without a fencing token are ignored.
//
// Two cases are correct and not returned. Clients that share a lock may get their fencing tokens in any
// order. An adopted lease has the same fencing token as the detached lease that it continues.
[[nodiscard]] std::vector<Disorder> disorders(const History& history);

[[nodiscard]] std::string describe(const Disorder& disorder);

}  // namespace redlock::verify
