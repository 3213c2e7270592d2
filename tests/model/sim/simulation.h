// Runs the simulation of one seed. At first, faults are injected. After they have stopped, all calls must
// succeed and all work must end. Then checkers look for broken rules.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "tests/model/sim/world/exemptions.h"
#include "tests/model/sim/world/swarm.h"

namespace redlock::sim {

struct Outcome {
  std::vector<std::string> violations;  // what the checkers report, such as a broken rule
  bool two_holders = false;  // two clients held one lock (S1); false if only other rules were broken
  std::uint64_t trace_hash = 0;
  std::uint64_t calls = 0;
  std::uint64_t grants = 0;
  std::uint64_t passes = 0;  // leases that passed to another caller of the same process
  std::uint64_t fenced_passes = 0;
  std::uint64_t contended_takes = 0;  // only for agents in routine operation
  std::uint64_t contended_errors = 0;
  std::uint64_t events = 0;
  Exemptions exemptions;
  std::size_t max_overtaken = 0;      // the most times that a call for several locks was overtaken
  std::vector<std::string> happened;  // the injected faults, by kind and number, such as crash.0
  std::vector<std::string> trace;     // all events as text; empty without `keep_trace`
};

Outcome run(std::uint64_t seed, const Swarm& swarm, bool keep_trace);

// Runs the seed and returns a text: the command that replays it, its properties, the last lines of its trace,
// and what the checkers report.
std::string report(std::uint64_t seed, const Swarm& swarm, std::size_t last_lines, const std::string& replay);

}  // namespace redlock::sim
