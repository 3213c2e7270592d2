#include "lock/os/descriptors.h"

#include <fcntl.h>
#include <unistd.h>

#include <atomic>
#include <cerrno>
#include <utility>

#include "lock/os/thread.h"

namespace redlock::os {

void occupy_standard_descriptors() {
  for (int number = STDIN_FILENO; number <= STDERR_FILENO; ++number) {
    if (::fcntl(number, F_GETFD) >= 0 || errno != EBADF) continue;
    // open() returns the lowest free number. That is `number`, unless another thread was faster.
    const int opened = ::open("/dev/null", (number == STDIN_FILENO ? O_WRONLY : O_RDONLY) | O_CLOEXEC);
    if (opened > STDERR_FILENO) ::close(opened);
  }
}

void print_in_background(std::string text) {
  static std::atomic<pid_t> writer = 0;  // a process id, since a child after fork does not inherit the thread
  if (writer.exchange(::getpid()) == ::getpid()) return;
  const bool started = start_thread("redlock-stderr", [text = std::move(text)] {
    [[maybe_unused]] const auto written = ::write(STDERR_FILENO, text.data(), text.size());
    writer = 0;
  });
  if (!started) writer = 0;
}

}  // namespace redlock::os
