// Scripted histories: sequences of events that random faults rarely produce. Unlike a seed, a script stays
// the same history when the code changes. Most have a mutant in tests/model/mutants that makes it fail.
#pragma once

#include <string_view>
#include <vector>

namespace redlock::agents {

class Script;

struct History {
  const char* name;
  void (*play)(Script&);
  int nodes = 3;
};

std::vector<History> queue_histories();
std::vector<History> stop_histories();
std::vector<History> ttl_histories();
// Returns all of them for the name "histories".
std::vector<History> histories_named(std::string_view name);
// Prints the expectations that fail. Returns true if there are none.
bool run_histories(const std::vector<History>& histories, bool prints_trace);

}  // namespace redlock::agents
