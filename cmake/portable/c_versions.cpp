// Exports the C interface under the symbol versions of earlier releases too, so that their binaries can load
// this library.
#include "redlock/c.h"

#define REDLOCK_ALSO_IN(minor, name, parameters, arguments)                            \
  extern "C" REDLOCK_C_API auto name##_0_##minor parameters->decltype(name arguments); \
  auto name##_0_##minor parameters->decltype(name arguments) {                         \
    return name arguments;                                                             \
  }                                                                                    \
  __asm__(".symver " #name "_0_" #minor ", " #name "@REDLOCK_0." #minor)

#define REDLOCK_SINCE_0_6(name, parameters, arguments) \
  REDLOCK_ALSO_IN(6, name, parameters, arguments);     \
  REDLOCK_ALSO_IN(7, name, parameters, arguments)
#define REDLOCK_SINCE_0_5(name, parameters, arguments) \
  REDLOCK_ALSO_IN(5, name, parameters, arguments);     \
  REDLOCK_SINCE_0_6(name, parameters, arguments)

REDLOCK_SINCE_0_5(redlock_message, (), ());
REDLOCK_SINCE_0_5(redlock_open, (const redlock_setting* settings, size_t count, redlock_manager* manager),
                  (settings, count, manager));
REDLOCK_SINCE_0_5(redlock_close, (redlock_manager manager), (manager));
REDLOCK_SINCE_0_5(redlock_acquire,
                  (redlock_manager manager, const redlock_name* names, size_t count,
                   const redlock_options* options, redlock_lock* lock),
                  (manager, names, count, options, lock));
REDLOCK_SINCE_0_5(redlock_cancel, (redlock_manager manager, redlock_lock lock), (manager, lock));
REDLOCK_SINCE_0_5(redlock_valid_for, (redlock_manager manager, redlock_lock lock, int64_t* left),
                  (manager, lock, left));
REDLOCK_SINCE_0_5(redlock_release, (redlock_manager manager, redlock_lock lock), (manager, lock));
REDLOCK_SINCE_0_5(redlock_next_event, (redlock_manager manager, int64_t timeout, redlock_event* event),
                  (manager, timeout, event));

REDLOCK_SINCE_0_6(redlock_acquire_blocking,
                  (redlock_manager manager, const redlock_name* names, size_t count,
                   const redlock_options* options, redlock_lock* lock, uint64_t* fencing_token),
                  (manager, names, count, options, lock, fencing_token));
REDLOCK_SINCE_0_6(redlock_release_blocking, (redlock_manager manager, redlock_lock lock), (manager, lock));
REDLOCK_SINCE_0_6(redlock_provide_credentials,
                  (redlock_manager manager, uint64_t tag, const char* user, const char* password,
                   int64_t lifetime_ms),
                  (manager, tag, user, password, lifetime_ms));
