#include "lock/os/socket.h"

#include <array>
#include <string>

#include "lock/os/loopback.h"

namespace redlock::os {
namespace {

// A machine that died does not close its connections. So the kernel probes an idle connection after this
// time.
constexpr int kKeepAliveSeconds = 5;
// If data is not acknowledged within this time, the kernel ends the connection. By default it would retry for
// a quarter of an hour.
constexpr int kUnacknowledgedSeconds = 10;

socklen_t size_of(const sockaddr_storage& address) {
  if (address.ss_family == AF_UNIX) return sizeof(sockaddr_un);
  return address.ss_family == AF_INET6 ? sizeof(sockaddr_in6) : sizeof(sockaddr_in);
}

// Whether the system lacks an option, or a sandbox forbids it. Neither must prevent connections. libuv
// translates Winsock's codes for a missing option to UV_UNKNOWN.
bool is_option_unavailable(int error) {
  return error == UV_ENOPROTOOPT || error == UV_ENOTSUP || error == UV_ENOSYS || error == UV_EPERM ||
         error == UV_EACCES || error == UV_UNKNOWN;
}

// Returns 0 if the option is now enabled or is unavailable, or else the error.
int enable_option(uv_os_sock_t socket, int level, int name) {
  const int on = 1;
  if (::setsockopt(socket, level, name, reinterpret_cast<const char*>(&on), sizeof on) == 0) return 0;
  const int error = last_socket_error();
  return is_option_unavailable(error) ? 0 : error;
}

// The options come first, because Windows refuses them while a connect() is pending.
int configure_and_connect(uv_os_sock_t socket, const sockaddr_storage& address) {
  if (address.ss_family != AF_UNIX) {
    if (const int error = enable_option(socket, IPPROTO_TCP, TCP_NODELAY); error != 0) return error;
    if (const int error = enable_option(socket, SOL_SOCKET, SO_KEEPALIVE); error != 0) return error;
    // These are optional: emulated kernels lack some of them, and report that with varying errors.
    set_keep_alive_interval(socket, kKeepAliveSeconds);
    fail_fast_on_loopback(socket, address);
  }
  const int connected = ::connect(socket, reinterpret_cast<const sockaddr*>(&address), size_of(address));
  return connected == 0 || is_still_connecting() ? 0 : last_socket_error();
}

}  // namespace

expected<uv_os_sock_t, int> begin_connecting(const sockaddr_storage& address) {
  const uv_os_sock_t socket = open_socket(address.ss_family);
  if (socket == kNoSocket) return unexpected<int>(last_socket_error());
  if (const int error = configure_and_connect(socket, address); error != 0) {
    close_socket(socket);
    return unexpected<int>(error);
  }
  return socket;
}

void limit_retransmissions(uv_os_sock_t socket) {
  set_retransmission_timeout(socket, kUnacknowledgedSeconds);
}

int connect_result(uv_os_sock_t socket) {
  int error = 0;
  socklen_t size = sizeof error;
  const bool known = ::getsockopt(socket, SOL_SOCKET, SO_ERROR, reinterpret_cast<char*>(&error), &size) == 0;
  return known ? uv_translate_sys_error(error) : last_socket_error();
}

// If the destination is an address of this machine, the kernel takes it as the source address, too. Only for
// 127.0.0.2 and the like does it take another one.
bool has_local_peer(uv_os_sock_t socket) {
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

void reset_on_close(uv_os_sock_t socket) {
  const linger reset{.l_onoff = 1, .l_linger = 0};
  ::setsockopt(socket, SOL_SOCKET, SO_LINGER, reinterpret_cast<const char*>(&reset), sizeof reset);
}

}  // namespace redlock::os
