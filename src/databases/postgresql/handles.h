// Wrappers for libuv's handles that take a std::function as callback. libuv uses the memory of a handle until
// it is closed, so the owner must exist until the Handles object reports that none is left.
#pragma once

#include <uv.h>

#include <cstdint>
#include <functional>

namespace redlock::postgresql {

// Counts what libuv still uses.
class Handles {
 public:
  void opened() { ++open_; }
  void closed();  // may destroy everything, this object included
  // Sets the function that runs when the last handle is closed. Call it while at least one is open.
  void when_none(std::function<void()> none) { none_ = std::move(none); }

 private:
  int open_ = 0;
  std::function<void()> none_;
};

class Timer {
 public:
  Timer(uv_loop_t* loop, Handles& handles, std::function<void()> fired);
  void start(std::uint64_t ms);
  void stop() { uv_timer_stop(&timer_); }
  void close();

 private:
  uv_timer_t timer_{};
  Handles& handles_;
  std::function<void()> fired_;
};

// Waits for the socket of a libpq connection. libpq may close the socket and open another one while it
// connects.
class Socket {
 public:
  Socket(uv_loop_t* loop, Handles& handles, std::function<void()> ready)
      : loop_(loop), handles_(handles), ready_(std::move(ready)) {}
  // Calls `ready` whenever one of `events` (UV_READABLE, UV_WRITABLE) is possible, or the socket has an
  // error. Returns false if libuv cannot watch this socket.
  bool watch(int descriptor, int events);
  // Call this before libpq may close the socket.
  void pause();
  void close();

 private:
  uv_loop_t* loop_;
  Handles& handles_;
  std::function<void()> ready_;
  uv_poll_t* poll_ = nullptr;  // allocated apart, since each socket needs a new one
  int descriptor_ = -1;
  int events_ = 0;
};

}  // namespace redlock::postgresql
