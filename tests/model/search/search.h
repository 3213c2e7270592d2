// Searches all states of the model (model.h) for one in which two clients hold the lock, which is a
// violation. It visits those that need fewer steps first. So the first violation that it finds has the
// shortest possible history.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "tests/model/search/bounds.h"

namespace redlock::search {

struct Result {
  std::uint64_t states = 0;
  std::uint64_t depth = 0;           // steps from the first state; with a violation, steps to it
  bool complete = false;             // all states within the bounds were visited
  std::vector<std::string> history;  // the steps to the violation; empty without one
};

// The model checker calls this now and then, with the number of known states, the number of states that are
// done, and the current depth.
using Progress = std::function<void(std::uint64_t known, std::uint64_t done, std::uint64_t depth)>;

// Stops after `max_states` states. Then `complete` is false in the result.
Result search(const Bounds& bounds, std::uint64_t max_states, const Progress& progress = {});

}  // namespace redlock::search
