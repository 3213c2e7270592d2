// Blocking sockets for the fixtures, which also run on Windows.
#pragma once

#include <uv.h>

#include <cstddef>
#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

#ifndef _WIN32
#include <poll.h>
#endif

namespace redlock::test {

using Socket = uv_os_sock_t;
inline constexpr Socket kInvalidSocket = static_cast<Socket>(-1);

// These throw if they fail. listen_on_loopback() chooses a port, and stores it in `port`.
Socket listen_on(const sockaddr* address, socklen_t size);
Socket listen_on_loopback(std::uint16_t& port);

// These return kInvalidSocket if they fail. The socket sends without delay, and waits only 5 s for a peer
// that does not read, so that its thread can end.
Socket accept_from(Socket listener);
Socket connect_to_loopback(std::uint16_t port);

// Sends segments of at most `piece` bytes.
bool send_all(Socket socket, std::string_view bytes, std::size_t piece = std::size_t{1} << 20U);
// Returns nothing at the end of the stream or after an error. Call it when the socket is readable.
std::string_view receive(Socket socket, std::span<char> buffer);
// Returns whether data, the end of the stream or an error is waiting.
bool is_readable(Socket socket);
void close_socket(Socket socket);

void await_any(std::vector<pollfd>& sockets, int timeout_ms = -1);

// Lets any thread end await_any().
class SocketSignal {
 public:
  SocketSignal();
  ~SocketSignal();
  SocketSignal(const SocketSignal&) = delete;
  SocketSignal& operator=(const SocketSignal&) = delete;

  [[nodiscard]] pollfd polled() const { return {ends_[0], POLLIN, 0}; }
  void signal() const;
  void clear() const;

 private:
  Socket ends_[2] = {kInvalidSocket, kInvalidSocket};
};

}  // namespace redlock::test
