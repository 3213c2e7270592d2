// Threads for calls that may block. The library does not use libuv's thread pool: that is shared with the
// program, runs only two look-ups at a time, does not survive a fork, and delays the process's exit.
#pragma once

#include <pthread.h>
#include <signal.h>

#include <functional>
#include <initializer_list>

#include "redlock/export.h"

namespace redlock::os {

// Why no thread or process can be started, and what to do.
inline constexpr const char* kThreadLimit =
    "thread limit reached; raise ulimit -u or the container's pids.max";

// Runs `work` on a new thread, for which nobody waits. Returns false if the system allows no further thread.
// `name` is a literal of 15 bytes at most.
[[nodiscard]] REDLOCK_API bool start_thread(const char* name, std::function<void()> work);

// Names the calling thread, in 15 bytes at most.
inline void name_thread(const char* name) noexcept {
  ::pthread_setname_np(::pthread_self(), name);
}

// While this exists, the calling thread runs no signal handlers, except those for the signals in `except`. A
// thread that it creates meanwhile inherits the blocked signals. If the new thread blocked them itself, some
// could arrive before it does.
class SignalsBlocked {
 public:
  explicit SignalsBlocked(std::initializer_list<int> except = {}) noexcept {
    sigset_t most;
    ::sigfillset(&most);
    for (const int signal : except) ::sigdelset(&most, signal);
    ::pthread_sigmask(SIG_BLOCK, &most, &before_);
  }
  ~SignalsBlocked() { ::pthread_sigmask(SIG_SETMASK, &before_, nullptr); }
  SignalsBlocked(const SignalsBlocked&) = delete;
  SignalsBlocked& operator=(const SignalsBlocked&) = delete;

 private:
  sigset_t before_{};
};

}  // namespace redlock::os
