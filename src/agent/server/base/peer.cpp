#include "agent/server/base/peer.h"

#include <netdb.h>
#include <sys/socket.h>

#include <array>
#include <cstddef>
#include <fstream>

#include "lock/core/messages/holder_note.h"

namespace redlock::agent {
namespace {

Peer local_process(int socket, const std::string& machine) {
  ucred process{};
  socklen_t size = sizeof process;
  if (getsockopt(socket, SOL_SOCKET, SO_PEERCRED, &process, &size) != 0) return {machine};
  Peer peer{machine, {}, process.pid};
  std::getline(std::ifstream("/proc/" + std::to_string(process.pid) + "/comm"), peer.program);
  return peer;
}

std::string remote_address(int socket, const std::string& machine) {
  sockaddr_storage storage{};
  auto* const address = reinterpret_cast<sockaddr*>(&storage);
  socklen_t size = sizeof storage;
  std::array<char, NI_MAXHOST> host{};
  std::array<char, NI_MAXSERV> port{};
  if (getpeername(socket, address, &size) != 0 ||
      getnameinfo(address, size, host.data(), NI_MAXHOST, port.data(), NI_MAXSERV,
                  NI_NUMERICHOST | NI_NUMERICSERV) != 0)
    return "an unknown host";
  std::string ip = host.data();
  if (ip.starts_with("::ffff:")) ip.erase(0, ip.rfind(':') + 1);
  // A loopback address alone would not tell an operator where to look.
  const std::string where = ip.starts_with("127.") || ip == "::1" ? machine + '/' : "";
  return where + (ip.find(':') == std::string::npos ? ip : '[' + ip + ']') + ':' + port.data();
}

}  // namespace

Peer Peer::of(uv_stream_t* connection, const std::string& machine) {
  uv_os_fd_t socket = -1;
  uv_fileno(reinterpret_cast<uv_handle_t*>(connection), &socket);
  return connection->type == UV_TCP ? Peer{remote_address(socket, machine)} : local_process(socket, machine);
}

std::string Peer::identity(const std::string& name) const {
  constexpr std::size_t kMaxNameBytes = 100;  // each lock stores it
  const std::string& known = name.empty() ? program : name;
  return core::holder_identity(host, known.substr(0, kMaxNameBytes), process_id);
}

}  // namespace redlock::agent
