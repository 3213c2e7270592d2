// Helpers for a thread of the program that runs the event loop for a while (loop_turns.h), or creates the loop thread.
#pragma once

#include <pthread.h>

#include "lock/os/thread.h"

namespace redlock::detail {

// Returns whether the calling thread has enough stack left for the event loop. On the stack of a fiber, it returns
// false, since nothing tells how large that is.
bool has_stack_for_loop() noexcept;

// While this exists, pthread_cancel() does not end the thread. If the thread ended while it runs the loop, no other
// thread could ever take the loop over.
class NotCancelled {
 public:
  NotCancelled() noexcept { ::pthread_setcancelstate(PTHREAD_CANCEL_DISABLE, &before_); }
  ~NotCancelled() { ::pthread_setcancelstate(before_, nullptr); }
  NotCancelled(const NotCancelled&) = delete;
  NotCancelled& operator=(const NotCancelled&) = delete;

 private:
  int before_ = PTHREAD_CANCEL_ENABLE;
};

using os::SignalsBlocked;

}  // namespace redlock::detail
