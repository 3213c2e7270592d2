// Assertions that stay on in release builds. If a client continued after a broken invariant, two clients
// might get the same lock. If the process ends instead, the protocol treats it like any crashed client.
#pragma once

namespace redlock::core {

[[noreturn]] void assertion_failed(const char* expression, const char* file, int line);

}  // namespace redlock::core

#define REDLOCK_ASSERT(expression) \
  ((expression) ? static_cast<void>(0) : ::redlock::core::assertion_failed(#expression, __FILE__, __LINE__))
