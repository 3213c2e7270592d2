// A cut closes the connections to the client and to the server at once. What the client sent before the cut
// still reaches the server, but replies under way are lost.
#include "tests/support/relay.h"

#include <arpa/inet.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/eventfd.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <stdexcept>
#include <string_view>
#include <utility>

namespace redlock::test {
namespace {

sockaddr_in loopback(std::uint16_t port) {
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  address.sin_port = htons(port);
  return address;
}

bool send_all(int fd, std::string_view bytes, std::size_t piece) {
  while (!bytes.empty()) {
    const auto sent = send(fd, bytes.data(), std::min(bytes.size(), piece), MSG_NOSIGNAL);
    if (sent < 0) return false;
    bytes.remove_prefix(static_cast<std::size_t>(sent));
  }
  return true;
}

void send_at_once(int fd) {
  const int on = 1;
  setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
  // Limits how long send() waits for a peer that does not read, so that the thread can end.
  const timeval send_timeout{5, 0};
  setsockopt(fd, SOL_SOCKET, SO_SNDTIMEO, &send_timeout, sizeof send_timeout);
}

}  // namespace

Relay::Relay(std::uint16_t server_port, Options options)
    : options_(std::move(options)),
      server_port_(server_port),
      listener_(socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0)),
      wake_fd_(eventfd(0, EFD_CLOEXEC)) {
  auto address = loopback(0);
  socklen_t size = sizeof address;
  if (bind(listener_, reinterpret_cast<sockaddr*>(&address), size) != 0 || listen(listener_, 64) != 0 ||
      getsockname(listener_, reinterpret_cast<sockaddr*>(&address), &size) != 0)
    throw std::runtime_error("the relay cannot listen");
  port_ = ntohs(address.sin_port);
  thread_ = std::thread([this] { run(); });
}

Relay::~Relay() {
  stopping_ = true;
  wake();
  thread_.join();
  close(listener_);
  close(wake_fd_);
}

void Relay::cut() {
  cut_now_ = true;
  wake();
}

void Relay::fall_silent() {
  silent_now_ = true;
  wake();
}

void Relay::wake() {
  const std::uint64_t one = 1;
  [[maybe_unused]] const auto written = write(wake_fd_, &one, sizeof one);
}

void Relay::run() {
  std::vector<Connection> connections;
  const auto end = [](const Connection& connection) {
    close(connection.client);
    close(connection.server);
  };
  while (!stopping_) {
    std::vector<pollfd> polled{{listener_, POLLIN, 0}, {wake_fd_, POLLIN, 0}};
    for (const auto& connection : connections) {
      polled.push_back({connection.client, POLLIN, 0});
      polled.push_back({connection.server, POLLIN, 0});
    }
    poll(polled.data(), polled.size(), -1);
    std::uint64_t wakes = 0;
    if (polled[1].revents != 0 && read(wake_fd_, &wakes, sizeof wakes) < 0) break;
    const bool cut_now = cut_now_.exchange(false);
    if (silent_now_.exchange(false))
      for (auto& connection : connections) connection.silent = true;
    for (std::size_t i = connections.size(); i-- > 0;) {
      const bool from_client = polled[2 + 2 * i].revents != 0;
      const bool from_server = polled[3 + 2 * i].revents != 0;
      if (cut_now) {
        pass(connections[i], false);
        ++cuts_;
      } else if ((!from_client || pass(connections[i], false)) &&
                 (!from_server || pass(connections[i], true))) {
        continue;
      }
      end(connections[i]);
      connections.erase(connections.begin() + static_cast<std::ptrdiff_t>(i));
    }
    if (polled[0].revents != 0) accept_one(connections);
  }
  for (const auto& connection : connections) end(connection);
}

void Relay::accept_one(std::vector<Connection>& connections) {
  const int client = accept4(listener_, nullptr, nullptr, SOCK_CLOEXEC);
  if (client < 0) return;
  const int number = accepted_++;
  const int server = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
  const auto address = loopback(server_port_);
  if (connect(server, reinterpret_cast<const sockaddr*>(&address), sizeof address) != 0) {
    close(client);
    close(server);
    return;
  }
  send_at_once(client);
  send_at_once(server);
  connections.push_back(
      {client, server, options_.cut_after ? options_.cut_after(number) : std::nullopt, false});
}

bool Relay::pass(Connection& connection, bool to_client) {
  char chunk[16 << 10];
  const auto size =
      recv(to_client ? connection.server : connection.client, chunk, sizeof chunk, MSG_DONTWAIT);
  if (size <= 0) return false;
  if (connection.silent) return true;
  auto count = static_cast<std::size_t>(size);
  if (connection.left) {
    count = std::min(count, *connection.left);
    *connection.left -= count;
  }
  const std::size_t piece = to_client && options_.byte_by_byte ? 1 : sizeof chunk;
  if (!send_all(to_client ? connection.client : connection.server, {chunk, count}, piece)) return false;
  if (!connection.left || *connection.left > 0) return true;
  ++cuts_;
  return false;
}

}  // namespace redlock::test
