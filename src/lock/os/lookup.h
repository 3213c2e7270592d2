// Looks up host names as other programs do, by getaddrinfo(). That call cannot be interrupted, and may take
// half a minute. So each name gets a detached thread of its own, which delays neither other look-ups nor the
// process's exit.
//
// All callers in the process share the running look-up of a name, so a name server that hangs costs one
// thread for each name. An answer that arrives after its callers have given up is kept for the next caller.
#pragma once

#include <uv.h>

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "redlock/export.h"

namespace redlock::os {

struct Found {
  std::vector<std::string> addresses;  // numeric, in the order in which to try them
  std::string error;                   // why `addresses` is empty; contains the host name
};

// Destroying this object cancels the look-up.
class Lookup {
 public:
  Lookup() = default;
  Lookup(const Lookup&) = delete;
  Lookup& operator=(const Lookup&) = delete;
  virtual ~Lookup() = default;
};

// Calls `done` once from the loop, unless the returned Lookup is destroyed before. `done` may destroy it.
// After the Lookup is destroyed, `closed` is called from the loop. `host` may also be a numeric address.
REDLOCK_API std::unique_ptr<Lookup> look_up(uv_loop_t* loop, const std::string& host,
                                            std::function<void(Found)> done, std::function<void()> closed);

}  // namespace redlock::os
