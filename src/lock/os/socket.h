// The system calls for a client's non-blocking sockets. Errors are returned as libuv's error numbers, which
// are negative.
#pragma once

#include <sys/socket.h>
#include <uv.h>

#include <cerrno>
#include <span>
#include <string_view>

namespace redlock::os {

// Opens a socket and begins to connect it. Returns its descriptor, or an error.
int begin_connecting(const sockaddr_storage& address);
// Returns 0 if the socket has connected, or the error. Call it when the socket has become writable.
int connect_result(int socket);
// Whether the other end is on this machine, or more exactly in this network namespace.
bool has_local_peer(int socket);
// Makes the socket close with a TCP reset, which drops the data that the kernel has not delivered yet.
void reset_on_close(int socket);

// Returns the number of bytes read, 0 at the end of the stream, or an error such as UV_EAGAIN.
inline ssize_t receive_some(int socket, std::span<char> buffer) {
  for (;;) {
    if (const ssize_t size = ::recv(socket, buffer.data(), buffer.size(), 0); size >= 0) return size;
    if (errno != EINTR) return uv_translate_sys_error(errno);
  }
}

// Returns the number of bytes that the kernel accepted, or an error such as UV_EAGAIN. Never raises SIGPIPE.
inline ssize_t send_some(int socket, std::string_view bytes) {
  for (;;) {
    if (const ssize_t size = ::send(socket, bytes.data(), bytes.size(), MSG_NOSIGNAL); size >= 0) return size;
    if (errno != EINTR) return uv_translate_sys_error(errno);
  }
}

}  // namespace redlock::os
