// A file descriptor that any thread can make readable, to wake an event loop. Unlike a uv_async_t, it may be
// signalled after the loop has been closed.
#pragma once

#include <sys/eventfd.h>
#include <unistd.h>

#include <cerrno>

namespace redlock::os {

class EventFd {
 public:
  EventFd() = default;
  ~EventFd() {
    if (descriptor_ >= 0) ::close(descriptor_);
  }
  EventFd(const EventFd&) = delete;
  EventFd& operator=(const EventFd&) = delete;

  // Call this first. Returns zero, or the error number (errno) of the failure.
  int open() {
    descriptor_ = ::eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
    return descriptor_ < 0 ? errno : 0;
  }
  [[nodiscard]] int descriptor() const { return descriptor_; }

  void signal() const noexcept {
    while (::eventfd_write(descriptor_, 1) < 0 && errno == EINTR) {
    }
  }
  void clear() const noexcept {
    eventfd_t count = 0;
    while (::eventfd_read(descriptor_, &count) < 0 && errno == EINTR) {
    }
  }

 private:
  int descriptor_ = -1;
};

}  // namespace redlock::os
