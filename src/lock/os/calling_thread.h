// Helpers for an application's thread that runs the event loop for a while.
#pragma once

#include <pthread.h>

namespace redlock::os {

// Returns whether the calling thread has enough stack left for the event loop. On the stack of a fiber, it
// returns false, since nothing tells how large that is.
bool has_stack_for_loop() noexcept;

// While this exists, pthread_cancel() does not end the thread. If the thread ended while it runs the loop, no
// other thread could ever take the loop over.
class NotCancelled {
 public:
  NotCancelled() noexcept { ::pthread_setcancelstate(PTHREAD_CANCEL_DISABLE, &before_); }
  ~NotCancelled() { ::pthread_setcancelstate(before_, nullptr); }
  NotCancelled(const NotCancelled&) = delete;
  NotCancelled& operator=(const NotCancelled&) = delete;

 private:
  int before_ = PTHREAD_CANCEL_ENABLE;
};

}  // namespace redlock::os
