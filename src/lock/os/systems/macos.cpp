// What differs from Linux on macOS.
#include <dlfcn.h>
#include <fcntl.h>
#include <libproc.h>
#include <stdlib.h>
#include <time.h>

#include "lock/os/clocks.h"
#include "lock/os/process.h"
#include "lock/os/system.h"
#include "lock/os/thread.h"

namespace redlock::os {

// Unlike on Linux, CLOCK_MONOTONIC_RAW counts sleep here, and CLOCK_UPTIME_RAW does not (clock_gettime(3)).
core::Instant read_clocks() {
  return {read_clock(CLOCK_MONOTONIC_RAW), read_clock(CLOCK_UPTIME_RAW)};
}

// ---- the process and its threads

std::string program_name() {
  return ::getprogname();
}

void name_thread(const char* name) noexcept {
  ::pthread_setname_np(name);
}

int count_threads() {
  proc_taskinfo task{};
  const bool known = ::proc_pidinfo(::getpid(), PROC_PIDTASKINFO, 0, &task, sizeof task) == int{sizeof task};
  return known ? task.pti_threadnum : 0;
}

void stay_loaded() noexcept {
  Dl_info library{};
  if (::dladdr(reinterpret_cast<void*>(&stay_loaded), &library) != 0)
    ::dlopen(library.dli_fname, RTLD_LAZY | RTLD_NOLOAD | RTLD_NODELETE);
}

// ---- the network

uv_os_sock_t open_socket(int family) noexcept {
  const int socket = ::socket(family, SOCK_STREAM, 0);
  if (socket < 0) return kNoSocket;
  ::fcntl(socket, F_SETFD, FD_CLOEXEC);
  ::fcntl(socket, F_SETFL, O_NONBLOCK);
  set_option(socket, SOL_SOCKET, SO_NOSIGPIPE, 1);
  return socket;
}

void set_keep_alive_interval(uv_os_sock_t socket, int seconds) noexcept {
  set_option(socket, IPPROTO_TCP, TCP_KEEPALIVE, seconds);
  set_option(socket, IPPROTO_TCP, TCP_KEEPINTVL, seconds);
}

void set_retransmission_timeout(uv_os_sock_t socket, int seconds) noexcept {
  set_option(socket, IPPROTO_TCP, TCP_RXT_CONNDROPTIME, seconds);
}

// The system's resolver has fork handlers of its own.
long begin_lookup() noexcept {
  return 1;
}

bool lookup_sleeps(long /*thread*/) {
  return true;
}

}  // namespace redlock::os
