#include "lock/os/descriptors.h"

#include <fcntl.h>
#include <unistd.h>

#include <cerrno>

namespace redlock::os {

void occupy_standard_descriptors() {
  for (int number = STDIN_FILENO; number <= STDERR_FILENO; ++number) {
    if (::fcntl(number, F_GETFD) >= 0 || errno != EBADF) continue;
    // open() returns the lowest free number. That is `number`, unless another thread was faster.
    const int opened = ::open("/dev/null", (number == STDIN_FILENO ? O_WRONLY : O_RDONLY) | O_CLOEXEC);
    if (opened > STDERR_FILENO) ::close(opened);
  }
}

}  // namespace redlock::os
