// A cut closes the connections to the client and to the server at once. What the client sent before the cut
// still reaches the server, but replies under way are lost.
#include "tests/support/relay.h"

#include <algorithm>
#include <string_view>
#include <utility>

namespace redlock::test {

Relay::Relay(std::uint16_t server_port, Options options)
    : options_(std::move(options)), server_port_(server_port), listener_(listen_on_loopback(port_)) {
  thread_ = std::thread([this] { run(); });
}

Relay::~Relay() {
  stopping_ = true;
  wake_.signal();
  thread_.join();
  close_socket(listener_);
}

void Relay::cut() {
  cut_now_ = true;
  wake_.signal();
}

void Relay::fall_silent() {
  silent_now_ = true;
  wake_.signal();
}

void Relay::run() {
  std::vector<Connection> connections;
  const auto end = [](const Connection& connection) {
    close_socket(connection.client);
    close_socket(connection.server);
  };
  while (!stopping_) {
    std::vector<pollfd> polled{{listener_, POLLIN, 0}, wake_.polled()};
    bool has_delayed = false;
    for (auto& connection : connections) {
      has_delayed |= send_due(connection.requests, connection.server);
      has_delayed |= send_due(connection.replies, connection.client);
      polled.push_back({connection.client, POLLIN, 0});
      polled.push_back({connection.server, POLLIN, 0});
    }
    await_any(polled, has_delayed ? 1 : -1);
    if (polled[1].revents != 0) wake_.clear();
    const bool cut_now = cut_now_.exchange(false);
    if (silent_now_.exchange(false))
      for (auto& connection : connections) connection.silent = true;
    for (std::size_t i = connections.size(); i-- > 0;) {
      const bool from_client = polled[2 + 2 * i].revents != 0;
      const bool from_server = polled[3 + 2 * i].revents != 0;
      if (cut_now) {
        if (is_readable(connections[i].client)) pass(connections[i], false);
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
  const Socket client = accept_from(listener_);
  if (client == kInvalidSocket) return;
  const int number = accepted_++;
  const Socket server = connect_to_loopback(server_port_);
  if (server == kInvalidSocket) return close_socket(client);
  connections.push_back(
      {client, server, options_.cut_after ? options_.cut_after(number) : std::nullopt, false});
}

bool Relay::pass(Connection& connection, bool to_client) {
  char chunk[16 << 10];
  std::size_t count = receive(to_client ? connection.server : connection.client, chunk).size();
  if (count == 0) return false;
  if (connection.silent || delay(connection, to_client, {chunk, count})) return true;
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

// Returns false if the bytes need not wait.
bool Relay::delay(Connection& connection, bool to_client, std::string_view bytes) const {
  if (to_client) {
    if (options_.reply_delay)
      connection.replies.push_back({Clock::now() + options_.reply_delay(), std::string(bytes)});
    return options_.reply_delay != nullptr;
  }
  if (options_.request_bytes_per_second == 0) return false;
  constexpr std::size_t kSegment = 1000;
  for (std::size_t at = 0; at < bytes.size(); at += kSegment) {
    const std::string_view segment = bytes.substr(at, kSegment);
    const auto begins = connection.requests.empty() ? Clock::now() : connection.requests.back().due;
    const std::chrono::microseconds takes(std::ssize(segment) * 1000000 / options_.request_bytes_per_second);
    connection.requests.push_back({begins + takes, std::string(segment)});
  }
  return true;
}

// Returns whether more is left. A failure shows when the socket is read.
bool Relay::send_due(std::deque<Delayed>& delayed, Socket socket) {
  for (; !delayed.empty() && delayed.front().due <= Clock::now(); delayed.pop_front())
    send_all(socket, delayed.front().bytes);
  return !delayed.empty();
}

}  // namespace redlock::test
