#include "lock/os/socket.h"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/un.h>
#include <unistd.h>

#include <array>
#include <string>

namespace redlock::os {
namespace {

// A machine that died does not close its connections. So the kernel probes an idle connection after this
// time.
constexpr int kKeepAliveSeconds = 5;
// If data is not acknowledged within this time, the kernel ends the connection. By default it would retry for
// a quarter of an hour.
constexpr int kUnacknowledgedMillis = 10000;

socklen_t size_of(const sockaddr_storage& address) {
  if (address.ss_family == AF_UNIX) return sizeof(sockaddr_un);
  return address.ss_family == AF_INET6 ? sizeof(sockaddr_in6) : sizeof(sockaddr_in);
}

// The socket works without any of these options, so failures are ignored.
void set_tcp_options(int socket) {
  const auto set = [socket](int level, int name, int value) {
    ::setsockopt(socket, level, name, &value, sizeof value);
  };
  set(IPPROTO_TCP, TCP_NODELAY, 1);
  set(SOL_SOCKET, SO_KEEPALIVE, 1);
  set(IPPROTO_TCP, TCP_KEEPIDLE, kKeepAliveSeconds);
  set(IPPROTO_TCP, TCP_KEEPINTVL, kKeepAliveSeconds);
  set(IPPROTO_TCP, TCP_USER_TIMEOUT, kUnacknowledgedMillis);
}

}  // namespace

int begin_connecting(const sockaddr_storage& address) {
  const int socket = ::socket(address.ss_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
  if (socket < 0) return uv_translate_sys_error(errno);
  const int connected = ::connect(socket, reinterpret_cast<const sockaddr*>(&address), size_of(address));
  // If a signal interrupts connect() (EINTR), the kernel continues to connect. So that is no failure.
  if (connected != 0 && errno != EINPROGRESS && errno != EINTR) {
    const int error = uv_translate_sys_error(errno);
    ::close(socket);
    return error;
  }
  if (address.ss_family != AF_UNIX) set_tcp_options(socket);
  return socket;
}

int connect_result(int socket) {
  int error = 0;
  socklen_t size = sizeof error;
  if (::getsockopt(socket, SOL_SOCKET, SO_ERROR, &error, &size) != 0) error = errno;
  return uv_translate_sys_error(error);
}

// If the destination is an address of this machine, the kernel takes it as the source address, too. Only for
// 127.0.0.2 and the like does it take another one.
bool has_local_peer(int socket) {
  const auto address_by = [socket](auto get) {
    sockaddr_storage address{};
    socklen_t size = sizeof address;
    std::array<char, INET6_ADDRSTRLEN> text{};
    if (get(socket, reinterpret_cast<sockaddr*>(&address), &size) != 0) return std::string();
    if (address.ss_family == AF_UNIX) return std::string("unix");
    if (address.ss_family == AF_INET6)
      uv_ip6_name(reinterpret_cast<const sockaddr_in6*>(&address), text.data(), text.size());
    else
      uv_ip4_name(reinterpret_cast<const sockaddr_in*>(&address), text.data(), text.size());
    return std::string(text.data());
  };
  const std::string peer = address_by(::getpeername);
  return !peer.empty() && (peer.starts_with("127.") || peer == address_by(::getsockname));
}

void reset_on_close(int socket) {
  const linger reset{.l_onoff = 1, .l_linger = 0};
  ::setsockopt(socket, SOL_SOCKET, SO_LINGER, &reset, sizeof reset);
}

}  // namespace redlock::os
