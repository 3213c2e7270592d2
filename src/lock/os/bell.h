// Lets another thread wake an event loop. That thread may outlive the loop.
#pragma once

#include <uv.h>

#include <functional>
#include <memory>

#include "redlock/export.h"

namespace redlock::os {

class Bell {
 public:
  Bell() = default;
  Bell(const Bell&) = delete;
  Bell& operator=(const Bell&) = delete;
  virtual ~Bell() = default;

  // Any thread may call this at any time. It does nothing after close().
  virtual void ring() = 0;
  // Call this once, on the loop. `closed` is called from the loop when libuv no longer uses the bell.
  virtual void close(std::function<void()> closed) = 0;
};

// `rung` is called from the loop, once for one or more rings. It sees what the ringing threads wrote before.
REDLOCK_API std::shared_ptr<Bell> make_bell(uv_loop_t* loop, std::function<void()> rung);

}  // namespace redlock::os
