// Ends the process when an invariant is broken. Writes to stderr directly, because the logger may be what is
// broken.
#include "lock/core/base/assert.h"

#include <cstdio>
#include <cstdlib>

namespace redlock::core {

void assertion_failed(const char* expression, const char* file, int line) {
  std::fprintf(stderr, "redlock: assertion failed: %s (%s:%d)\n", expression, file, line);
  std::abort();
}

}  // namespace redlock::core
