// Calls a function that delivers answers and sends requests, but only in loop iterations in which somebody
// has requested the call. In each iteration, libuv polls the sockets once. The function can run before the
// poll, so that requests from timers and from the program are sent first. It can also run after the poll, to
// handle the data that has arrived.
#pragma once

#include <uv.h>

#include <functional>

#include "lock/net/loop/lifetime.h"

namespace redlock::net {

class IterationEnd {
 public:
  // `after_poll` is true if the sockets have been read in this iteration.
  using End = std::function<void(bool after_poll)>;

  IterationEnd(uv_loop_t* loop, Lifetime& lifetime, End end);
  IterationEnd(const IterationEnd&) = delete;
  IterationEnd& operator=(const IterationEnd&) = delete;

  // Requests a call of `end` before or after the next poll, whichever comes first.
  void request();
  // Requests a call of `end` after the next poll.
  void request_after_poll();
  void close();

 private:
  void keep_running();
  void run(bool after_poll);

  Lifetime& lifetime_;
  End end_;
  uv_prepare_t prepare_{};
  uv_check_t check_{};
  uv_idle_t idle_{};
  bool requested_ = false;
  bool requested_after_poll_ = false;
  bool kept_running_ = false;  // the idle handle is active
  bool closed_ = false;
};

}  // namespace redlock::net
