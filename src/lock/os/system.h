// Selects the code for this operating system. No other file of the library may test for one. The build
// compiles these files of systems/:
//
//   Linux     posix, linux, linux_fast_paths
//   macOS     posix, macos, generic
//   Windows   windows, generic
//
// With REDLOCK_GENERIC_POSIX, Linux uses `generic` instead of its fast paths, so that its tests can run that
// code. The headers there define what must be inline. The sources define the functions below, and some of the
// other headers of this directory.
#pragma once

#ifdef _WIN32
#include "lock/os/systems/windows.h"
#else
#include "lock/os/systems/posix.h"
#endif

#if defined(__linux__) && !defined(REDLOCK_GENERIC_POSIX)
#include "lock/os/systems/linux_fast_paths.h"
#else
#include "lock/os/systems/generic.h"
#endif

#include <string>
#include <string_view>

namespace redlock::os {

// Returns whether the calling thread has enough stack left for the event loop. On the stack of a fiber, it
// returns false, since nothing tells how large that is.
bool has_stack_for_loop() noexcept;

// Like pthread_atfork(), but returns whether it worked. Windows has no fork, so it does nothing there.
bool at_fork(void (*before)(), void (*in_parent)(), void (*in_child)()) noexcept;

// Keeps the library's code in memory for a thread that nobody joins, where the linker cannot do that.
void stay_loaded() noexcept;

// Blocks if stderr is a full pipe. `text` is UTF-8.
void write_to_stderr(std::string_view text) noexcept;

// ---- sockets

// Returns a non-blocking socket that other programs do not inherit, or kNoSocket.
uv_os_sock_t open_socket(int family) noexcept;
// Set the TCP options whose names differ: the time between probes of an idle connection, and how long sent
// data may stay unacknowledged.
void set_keep_alive_interval(uv_os_sock_t socket, int seconds) noexcept;
void set_retransmission_timeout(uv_os_sock_t socket, int seconds) noexcept;
// Failures are ignored, since a socket works without any of our options.
inline void set_option(uv_os_sock_t socket, int level, int name, int value) noexcept {
  ::setsockopt(socket, level, name, reinterpret_cast<const char*>(&value), sizeof value);
}

// ---- look-ups

// Call this on a new thread, before getaddrinfo(). Returns a number other than 0, for lookup_sleeps().
long begin_lookup() noexcept;
// Whether that thread waits for a name server, so that a fork would find none of the C library's locks held.
bool lookup_sleeps(long thread);
// Describes a result of getaddrinfo().
std::string lookup_error(int status);

}  // namespace redlock::os
