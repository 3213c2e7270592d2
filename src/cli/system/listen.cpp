#include "cli/system/listen.h"

#include <fmt/format.h>
#include <netdb.h>
#include <netinet/in.h>
#include <sys/socket.h>

#include <cerrno>
#include <cstring>
#include <memory>

#include "lock/core/base/fields.h"
#include "redlock/name.h"

namespace redlock::cli {

namespace {

using Resolved = std::unique_ptr<addrinfo, decltype(&::freeaddrinfo)>;

// Returns nullptr if the host is no IP address.
Resolved resolve(const ListenAddress& address) {
  addrinfo hints{};
  hints.ai_flags = AI_NUMERICHOST | AI_NUMERICSERV;
  hints.ai_socktype = SOCK_STREAM;
  addrinfo* found = nullptr;
  if (::getaddrinfo(address.host.c_str(), std::to_string(address.port).c_str(), &hints, &found) != 0)
    found = nullptr;
  return {found, &::freeaddrinfo};
}

}  // namespace

std::string ListenAddress::text() const {
  const bool v6 = host.find(':') != std::string::npos;
  return fmt::format("{}{}{}:{}", v6 ? "[" : "", host, v6 ? "]" : "", port);
}

std::optional<ListenAddress> split_address(std::string_view text) {
  const auto colon = text.rfind(':');
  std::string_view host = text.substr(0, colon);
  const std::string_view port = colon == std::string_view::npos ? "" : text.substr(colon + 1);
  const bool bracketed = host.starts_with('[') && host.ends_with(']');
  if (bracketed) host = host.substr(1, host.size() - 2);
  const auto number = core::parse_number<std::uint16_t>(port);
  if (host.empty() || !number || bracketed != (host.find(':') != std::string_view::npos)) return std::nullopt;
  return ListenAddress{std::string(host), *number};
}

expected<ListenAddress, std::string> parse_listen(std::string_view where, std::string_view text) {
  if (auto address = split_address(text); address && resolve(*address) != nullptr) return std::move(*address);
  return unexpected<std::string>(fmt::format(
      "{}: '{}' is not a valid IP address and port; use 127.0.0.1:PORT, or 0.0.0.0:PORT for all interfaces",
      where, printable(text)));
}

bool is_loopback(const ListenAddress& address) {
  return address.host.starts_with("127.") || address.host == "::1";
}

expected<Descriptor, std::string> listen_on(ListenAddress& address) {
  const Resolved resolved = resolve(address);
  if (!resolved) return unexpected<std::string>("not an IP address");
  Descriptor socket(::socket(resolved->ai_family, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0));
  // With SO_REUSEADDR, old connections in TIME_WAIT do not make bind() fail.
  const int yes = 1;
  sockaddr_in6 bound{};  // an IPv4 address is shorter, and has its port in the same place
  socklen_t size = sizeof bound;
  if (!socket.valid() || ::setsockopt(socket.number(), SOL_SOCKET, SO_REUSEADDR, &yes, sizeof yes) != 0 ||
      ::bind(socket.number(), resolved->ai_addr, resolved->ai_addrlen) != 0 ||
      ::listen(socket.number(), SOMAXCONN) != 0 ||
      ::getsockname(socket.number(), reinterpret_cast<sockaddr*>(&bound), &size) != 0)
    return unexpected<std::string>(std::strerror(errno));
  address.port = ntohs(bound.sin6_port);
  return socket;
}

}  // namespace redlock::cli
