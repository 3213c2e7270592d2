// Which violations fail a sweep at once, and which only if they are frequent (docs/internals/simulation.md,
// "Sweeps"). A fixed seed must have none of either kind.
#pragma once

#include <algorithm>
#include <array>
#include <string_view>

#include "tests/model/sim/world/swarm.h"

namespace redlock::sim {

// A violation begins with its rule. Any that is not listed here counts as one of safety. That includes L4,
// since a holder that is not told of its loss goes on working.
inline bool is_liveness_failure(std::string_view violation, const Swarm& swarm) {
  constexpr std::array kRules{"no progress", "L2",  "L3",  "L5",  "L6",  "L7", "L8", "L9",
                              "L10",         "L11", "L12", "L13", "L14", "A4", "I3"};
  const std::string_view rule = violation.substr(0, violation.find(':'));
  const bool is_routine = swarm.is_routine || swarm.replication == Swarm::Replication::healthy;
  const bool has_lost_lease = rule == "L7" || rule == "L9";
  return std::ranges::find(kRules, rule) != kRules.end() && !(is_routine && has_lost_lease);
}

}  // namespace redlock::sim
