// Checks rule S2 of docs/internals/protocol.md as far as a history allows: validity ends no later than T0 +
// ttl - drift. T0 is the time before the client's first request, which a history does not contain. So the
// check uses the time when the holder got its answer, which is never earlier than T0. The check may miss a
// violation, but never reports a correct lease.
#pragma once

#include "tests/support/verify/history.h"

namespace redlock::verify {

// How far clocks may drift apart during one ttl. This is not the library's own function, so that a mistake in
// the library cannot hide itself.
[[nodiscard]] constexpr TrueTime drift(TrueTime ttl) {
  return ttl / 100 + TrueTime{2000};
}

// Whether a lease is valid for too long. `at` is when the holder learned of the grant or extension.
[[nodiscard]] constexpr bool promises_too_much(TrueTime at, TrueTime ttl, TrueTime until) {
  return until > at + ttl - drift(ttl);
}

}  // namespace redlock::verify
