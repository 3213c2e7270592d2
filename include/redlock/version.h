// The version of these headers, for checks at compile time. The build and scripts/release read it here.
#pragma once

#define REDLOCK_VERSION_MAJOR 0
#define REDLOCK_VERSION_MINOR 9
#define REDLOCK_VERSION_PATCH 0

// The same as a string literal, "MAJOR.MINOR.PATCH".
#define REDLOCK_VERSION \
  REDLOCK_DETAIL_DOTTED(REDLOCK_VERSION_MAJOR, REDLOCK_VERSION_MINOR, REDLOCK_VERSION_PATCH)

#define REDLOCK_DETAIL_DOTTED(x, y, z) REDLOCK_DETAIL_QUOTED(x, y, z)
#define REDLOCK_DETAIL_QUOTED(x, y, z) #x "." #y "." #z
