// Looks up host names as other programs do, by getaddrinfo(). That call cannot be interrupted, and may take half a
// minute. So each name has a thread of its own, which delays nobody else, and for which nothing waits.
//
// All callers in the process share the running look-up of a name, so a name server that hangs costs one thread for
// each name. An answer that comes after its callers have given up serves the next one.
#pragma once

#include <uv.h>

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "redlock/export.h"

namespace redlock::process {

struct Found {
  std::vector<std::string> addresses;  // numeric, in the order in which to try them
  std::string error;                   // if there is none: why, with the name
};

// To destroy this object gives the look-up up.
class Lookup {
 public:
  Lookup() = default;
  Lookup(const Lookup&) = delete;
  Lookup& operator=(const Lookup&) = delete;
  virtual ~Lookup() = default;
};

// Calls `done` once from the loop, unless the result of this function is destroyed before. `done` may destroy it.
// After that destruction, `closed` is called from the loop. `host` may be a numeric address, too.
REDLOCK_API std::unique_ptr<Lookup> look_up(uv_loop_t* loop, const std::string& host,
                                            std::function<void(Found)> done, std::function<void()> closed);

}  // namespace redlock::process
