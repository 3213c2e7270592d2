// REDLOCK_API marks everything that the shared library exports. All other symbols stay hidden. So the
// library's copies of hiredis and of its own helpers cannot clash with other copies in the program. See
// docs/reference/compatibility.md.
#pragma once

#if __cplusplus < 202002L
#error "redlock needs C++20: compile with -std=c++20; in CMake, set CMAKE_CXX_STANDARD to 20"
#include <redlock needs C++20>  // stops the compiler here; otherwise each line below would add an error
#endif

#define REDLOCK_API __attribute__((visibility("default")))
