// The command line of the model checker.
#pragma once

#include <cstdint>
#include <string>

#include "tests/model/search/bounds.h"

namespace redlock::search {

struct Options {
  Bounds bounds;
  // Whether bounds were given. Then the model checker uses only these bounds. It does not check the number of
  // states, because none is recorded for them.
  bool own_bounds = false;
  std::string space;  // search only the space with this name
  bool quick = false;
  bool plain = true;
  bool guarded = true;
  bool list = false;
  bool help = false;
  bool expect_violation = false;
  bool progress = false;
  std::uint64_t max_states = 200000000;
};

// Prints an error to stderr and returns false if the arguments are invalid.
bool parse(int argc, char** argv, Options& options);
// Parses options that are known to be valid.
Bounds bounds_of(const char* text);
void print_help();
// Returns the bounds as options, without those that have their default value.
std::string to_string(const Bounds& bounds);

}  // namespace redlock::search
