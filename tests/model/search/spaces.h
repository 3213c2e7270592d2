// The spaces that the model checker visits without arguments. Each is a set of bounds, with the size that was
// recorded for it.
#pragma once

#include <cstdint>
#include <vector>

namespace redlock::search {

struct Space {
  const char* name;
  bool quick;            // small enough for builds with sanitizers
  const char* bounds;    // the bounds of the space, as command-line options
  std::uint64_t states;  // recorded number of states
  std::uint64_t depth;   // recorded number of steps from the first state to the farthest one
};

const std::vector<Space>& spaces();

}  // namespace redlock::search
