// Shortens the history of a seed in which a rule is broken. A Smaller says what is left out of the run:
// injected faults, processes, calls and so on. shrink() searches for the Smaller that leaves out as much as
// possible while the same rule is still broken. The result is printed as options of sim_run that replay the
// short history exactly.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "tests/model/sim/simulation.h"
#include "tests/model/sim/world/swarm.h"

namespace redlock::sim {

struct Smaller {
  std::vector<std::string> without;  // what is switched off; features() has the names
  // If set, only these faults are injected. Each is named by its kind and number, such as crash.0.
  std::optional<std::vector<std::string>> only;
  std::optional<int> nodes, processes, actors, names, calls;
  std::optional<core::Micros> until;  // when injected faults and new calls stop

  // Leaves these parts out of `swarm`, the properties of a seed. Returns false if `without` has an unknown
  // name.
  [[nodiscard]] bool apply(Swarm& swarm) const;
  // Returns the options with which sim_run leaves out the same parts.
  [[nodiscard]] std::string flags() const;
};

// The names that --without takes.
[[nodiscard]] std::vector<std::string_view> features();
// Returns the kind of a reported fault. Its text begins with the kind, such as "S1", "L3" or "no progress".
[[nodiscard]] std::string_view kind_of(std::string_view fault);
[[nodiscard]] bool has_fault(const Outcome& outcome, std::string_view kind);

// Searches for the shortest history in which a fault of this kind is still reported. It begins with what
// `from` leaves out. The search is limited by a number of runs and not by time. So the same arguments always
// give the same result.
[[nodiscard]] Smaller shrink(std::uint64_t seed, const Swarm& swarm, std::string_view kind,
                             const Smaller& from = {});

}  // namespace redlock::sim
