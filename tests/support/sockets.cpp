#include "tests/support/sockets.h"

#include <algorithm>
#include <array>
#include <stdexcept>

#ifndef _WIN32
#include <netinet/tcp.h>
#include <unistd.h>
#endif

namespace redlock::test {
namespace {

#ifdef _WIN32
constexpr int kNotInherited = 0;
constexpr int kNoSignal = 0;
constexpr DWORD kSendTimeout = 5000;
[[maybe_unused]] const auto started_winsock = uv_hrtime();

int poll(pollfd* sockets, std::size_t count, int timeout) {
  return WSAPoll(sockets, static_cast<ULONG>(count), timeout);
}
Socket accept4(Socket listener, sockaddr* address, int* size, int /*flags*/) {
  return accept(listener, address, size);
}
#else
constexpr int kNotInherited = SOCK_CLOEXEC;
constexpr int kNoSignal = MSG_NOSIGNAL;
constexpr timeval kSendTimeout{5, 0};

void closesocket(Socket socket) {
  close(socket);
}
#endif

sockaddr_in loopback_address(std::uint16_t port) {
  sockaddr_in address{};
  uv_ip4_addr("127.0.0.1", port, &address);
  return address;
}

Socket sending_at_once(Socket socket) {
  const int on = 1;
  setsockopt(socket, IPPROTO_TCP, TCP_NODELAY, reinterpret_cast<const char*>(&on), sizeof on);
  setsockopt(socket, SOL_SOCKET, SO_SNDTIMEO, reinterpret_cast<const char*>(&kSendTimeout),
             sizeof kSendTimeout);
  return socket;
}

}  // namespace

Socket listen_on(const sockaddr* address, socklen_t size) {
  const Socket listener = socket(address->sa_family, SOCK_STREAM | kNotInherited, 0);
  if (listener == kInvalidSocket || bind(listener, address, size) != 0 || listen(listener, 64) != 0)
    throw std::runtime_error("a fixture cannot listen");
  return listener;
}

Socket listen_on_loopback(std::uint16_t& port) {
  sockaddr_in address = loopback_address(0);
  socklen_t size = sizeof address;
  const Socket listener = listen_on(reinterpret_cast<sockaddr*>(&address), size);
  getsockname(listener, reinterpret_cast<sockaddr*>(&address), &size);
  port = ntohs(address.sin_port);
  return listener;
}

Socket accept_from(Socket listener) {
  return sending_at_once(accept4(listener, nullptr, nullptr, kNotInherited));
}

Socket connect_to_loopback(std::uint16_t port) {
  const Socket client = socket(AF_INET, SOCK_STREAM | kNotInherited, 0);
  const sockaddr_in address = loopback_address(port);
  if (connect(client, reinterpret_cast<const sockaddr*>(&address), sizeof address) == 0)
    return sending_at_once(client);
  closesocket(client);
  return kInvalidSocket;
}

bool send_all(Socket socket, std::string_view bytes, std::size_t piece) {
  while (!bytes.empty()) {
    const auto sent = send(socket, bytes.data(), std::min(bytes.size(), piece), kNoSignal);
    if (sent < 0) return false;
    bytes.remove_prefix(static_cast<std::size_t>(sent));
  }
  return true;
}

std::string_view receive(Socket socket, std::span<char> buffer) {
  const auto size = recv(socket, buffer.data(), buffer.size(), 0);
  return {buffer.data(), size > 0 ? static_cast<std::size_t>(size) : 0};
}

bool is_readable(Socket socket) {
  pollfd one{socket, POLLIN, 0};
  return poll(&one, std::size_t{1}, 0) > 0;
}

void close_socket(Socket socket) {
  closesocket(socket);
}

void await_any(std::vector<pollfd>& sockets, int timeout_ms) {
  poll(sockets.data(), sockets.size(), timeout_ms);
}

SocketSignal::SocketSignal() {
  if (uv_socketpair(SOCK_STREAM, 0, ends_, 0, 0) != 0) throw std::runtime_error("no pair of sockets");
  sending_at_once(ends_[1]);
}

SocketSignal::~SocketSignal() {
  for (const Socket end : ends_) closesocket(end);
}

void SocketSignal::signal() const {
  send_all(ends_[1], "!");
}

void SocketSignal::clear() const {
  std::array<char, 256> bytes{};
  receive(ends_[0], bytes);
}

}  // namespace redlock::test
