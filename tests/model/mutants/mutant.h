// Chooses the mutant in the copy of the sources that has them all. Every source that uses the copy begins
// with this header.
#pragma once

#include <algorithm>
#include <string_view>
#include <type_traits>

namespace redlock {

inline constexpr std::string_view kMutants[] = {
    "",
#include "mutant_names.inc"
};
inline long active_mutant = 0;

constexpr bool is_mutant(long number) {
  return !std::is_constant_evaluated() && active_mutant == number;
}

// Returns false if there is no such mutant.
inline bool activate_mutant(std::string_view name) {
  const auto* const found = std::find(std::begin(kMutants), std::end(kMutants), name);
  active_mutant = found - std::begin(kMutants);
  return found != std::end(kMutants);
}

}  // namespace redlock
