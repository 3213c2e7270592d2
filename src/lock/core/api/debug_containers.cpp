// Marks a library that was compiled with libstdc++'s debug containers; see redlock/export.h.
#include "redlock/export.h"

#ifdef _GLIBCXX_DEBUG
bool redlock::rebuild_redlock_with_GLIBCXX_DEBUG_or_use_GLIBCXX_ASSERTIONS() {
  return true;
}
#endif
