// What Linux needs, with or without its fast paths.
#include <fcntl.h>
#include <resolv.h>
#include <sys/syscall.h>
#include <time.h>

#include <array>
#include <cstdlib>
#include <fstream>

#include "lock/os/clocks.h"
#include "lock/os/process.h"
#include "lock/os/system.h"
#include "lock/os/thread.h"

namespace redlock::os {

// Neither reading needs a system call, so each takes only about 20 ns.
core::Instant read_clocks() {
  return {read_clock(CLOCK_BOOTTIME), read_clock(CLOCK_MONOTONIC_RAW)};
}

// ---- the process and its threads

std::string program_name() {
  return program_invocation_short_name;
}

void name_thread(const char* name) noexcept {
  ::pthread_setname_np(::pthread_self(), name);
}

int count_threads() {
  constexpr std::string_view kField = "Threads:";
  std::ifstream status("/proc/self/status");
  for (std::string line; std::getline(status, line);)
    if (line.starts_with(kField)) return static_cast<int>(std::strtol(&line[kField.size()], nullptr, 10));
  return 0;
}

void stay_loaded() noexcept {}  // the library is linked with -z nodelete

// ---- the network

uv_os_sock_t open_socket(int family) noexcept {
  return ::socket(family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
}

void set_keep_alive_interval(uv_os_sock_t socket, int seconds) noexcept {
  set_option(socket, IPPROTO_TCP, TCP_KEEPIDLE, seconds);
  set_option(socket, IPPROTO_TCP, TCP_KEEPINTVL, seconds);
}

void set_retransmission_timeout(uv_os_sock_t socket, int seconds) noexcept {
  set_option(socket, IPPROTO_TCP, TCP_USER_TIMEOUT, seconds * 1000);
}

long begin_lookup() noexcept {
#ifdef __GLIBC__
  // In a forked child, a new thread may inherit the resolver state of one of the parent's threads, with its
  // socket. The parent could then read this thread's answer.
  _res = {};
#endif
  return ::syscall(SYS_gettid);
}

bool lookup_sleeps(long thread) {
  const std::string path = "/proc/self/task/" + std::to_string(thread) + "/stat";
  const int file = ::open(path.c_str(), O_RDONLY | O_CLOEXEC);
  if (file < 0) return false;
  std::array<char, 64> bytes{};
  const ssize_t size = ::read(file, bytes.data(), bytes.size());
  ::close(file);
  return size > 0 && std::string_view(bytes.data(), static_cast<std::size_t>(size)).find(") S ") !=
                         std::string_view::npos;
}

}  // namespace redlock::os
