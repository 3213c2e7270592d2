// Includes the whole public API, except the administration calls (admin.h, leader.h) and the headers that
// need libuv (async_client.h) or Asio (asio.h).
#pragma once

#include "redlock/export.h"  // must come first: checks for C++20

#include "redlock/config.h"           // IWYU pragma: export
#include "redlock/copyable_lease.h"   // IWYU pragma: export
#include "redlock/credentials.h"      // IWYU pragma: export
#include "redlock/detached.h"         // IWYU pragma: export
#include "redlock/duration.h"         // IWYU pragma: export
#include "redlock/error.h"            // IWYU pragma: export
#include "redlock/fencing.h"          // IWYU pragma: export
#include "redlock/lease.h"            // IWYU pragma: export
#include "redlock/lock_manager.h"     // IWYU pragma: export
#include "redlock/multi_lease.h"      // IWYU pragma: export
#include "redlock/mutex.h"            // IWYU pragma: export
#include "redlock/name.h"             // IWYU pragma: export
#include "redlock/node_url.h"         // IWYU pragma: export
#include "redlock/observer.h"         // IWYU pragma: export
#include "redlock/options.h"          // IWYU pragma: export
#include "redlock/recursive_mutex.h"  // IWYU pragma: export
#include "redlock/semaphore.h"        // IWYU pragma: export
#include "redlock/shared_mutex.h"     // IWYU pragma: export
#include "redlock/short_text.h"       // IWYU pragma: export
#include "redlock/token.h"            // IWYU pragma: export
#include "redlock/version.h"          // IWYU pragma: export
