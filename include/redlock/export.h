// REDLOCK_API marks everything that the shared library exports. All other symbols stay hidden, so that they
// cannot clash with those of the application. This header also rejects compiler settings that cannot work.
#pragma once

#if __cplusplus < 202002L
#error "redlock needs C++20: compile with -std=c++20; in CMake, set CMAKE_CXX_STANDARD to 20"
#include <redlock needs C++20>  // stops the compiler here; otherwise each line below would add an error
#endif

#define REDLOCK_API __attribute__((visibility("default")))

#ifdef _GLIBCXX_DEBUG
namespace redlock {
// This macro changes the layout of the standard containers. Only a library that was also compiled with it
// defines this function, so a mismatch is a linker error that names the remedy.
REDLOCK_API bool rebuild_redlock_with_GLIBCXX_DEBUG_or_use_GLIBCXX_ASSERTIONS();
namespace detail {
inline const bool kDebugContainersMatch = rebuild_redlock_with_GLIBCXX_DEBUG_or_use_GLIBCXX_ASSERTIONS();
}
}  // namespace redlock
#endif
