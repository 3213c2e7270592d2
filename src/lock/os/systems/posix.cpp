// What Linux and macOS share.
#include <fcntl.h>
#include <time.h>

#include <system_error>

#include "lock/core/base/assert.h"
#include "lock/os/clocks.h"
#include "lock/os/descriptors.h"
#include "lock/os/files.h"
#include "lock/os/loopback.h"
#include "lock/os/system.h"

namespace redlock::os {

core::Micros read_clock(clockid_t clock) {
  timespec now{};
  REDLOCK_ASSERT(clock_gettime(clock, &now) == 0);  // no lease is safe without clocks
  return std::chrono::seconds(now.tv_sec) +
         std::chrono::duration_cast<core::Micros>(std::chrono::nanoseconds(now.tv_nsec));
}

core::Micros wall_clock() {
  return read_clock(CLOCK_REALTIME);
}

bool at_fork(void (*before)(), void (*in_parent)(), void (*in_child)()) noexcept {
  return ::pthread_atfork(before, in_parent, in_child) == 0;
}

std::string lookup_error(int status) {
  return status == EAI_SYSTEM ? std::generic_category().message(errno) : ::gai_strerror(status);
}

// These systems never retry a refused connection.
void fail_fast_on_loopback(uv_os_sock_t /*socket*/, const sockaddr_storage& /*address*/) noexcept {}

// ---- files

void occupy_standard_descriptors() {
  for (int number = STDIN_FILENO; number <= STDERR_FILENO; ++number) {
    if (::fcntl(number, F_GETFD) >= 0 || errno != EBADF) continue;
    // open() returns the lowest free number. That is `number`, unless another thread was faster.
    const int opened = ::open("/dev/null", (number == STDIN_FILENO ? O_WRONLY : O_RDONLY) | O_CLOEXEC);
    if (opened > STDERR_FILENO) ::close(opened);
  }
}

void write_to_stderr(std::string_view text) noexcept {
  [[maybe_unused]] const auto written = ::write(STDERR_FILENO, text.data(), text.size());
}

std::filesystem::path native_path(const std::string& path) {
  return path;
}

std::FILE* open_to_read(const std::string& path) {
  return std::fopen(path.c_str(), "re");
}

std::vector<std::string> stored_cas() {
  return {};
}

std::vector<std::string> ca_bundles() {
  return {"/etc/ssl/certs/ca-certificates.crt",                 // Debian, Ubuntu, Alpine, Arch, distroless
          "/etc/pki/tls/certs/ca-bundle.crt",                   // RHEL, Amazon Linux
          "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem",  // Fedora
          "/etc/ssl/ca-bundle.pem",                             // SUSE
          "/etc/ssl/cert.pem"};                                 // macOS
}

}  // namespace redlock::os
