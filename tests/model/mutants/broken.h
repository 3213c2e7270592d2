// Chooses the mutant in the copy of the core that CMakeLists.txt makes. Every source that uses the copy begins
// with this header.
#pragma once

#include <type_traits>

namespace redlock {

inline int broken = 0;  // the number of the active mutant; 0: none

}  // namespace redlock
