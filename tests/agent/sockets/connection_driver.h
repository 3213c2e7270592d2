// Connections on socket pairs, whose sessions use the nodes and the virtual time of session_driver.h.
#pragma once

#include <sys/socket.h>

#include <array>
#include <csignal>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "agent/server/connection.h"
#include "agent/server/server.h"
#include "tests/agent/session/session_driver.h"
#include "tests/support/sockets.h"

namespace redlock::agent {

// It only schedules writes and counts memory. It must outlive the commands that hold a connection.
struct IdleServer {
  std::uint16_t port = 0;
  test::Socket silent_node = test::listen_on_loopback(port);
  test::OwnLoop server_loop;
  Statistics gauges;
  std::unique_ptr<Server> server =
      Server::start(server_loop, {}, {.nodes = {"redis://127.0.0.1:" + std::to_string(port)}}, gauges)
          .value();
};

class ConnectionDriver : protected IdleServer, public SessionDriver {
 protected:
  struct Link {
    std::shared_ptr<Connection> connection;
    int socket = -1;
    std::string unsent;

    [[nodiscard]] uv_handle_t* handle() const { return reinterpret_cast<uv_handle_t*>(connection->stream()); }
    [[nodiscard]] bool is_closed() const { return uv_is_closing(handle()) != 0; }
    [[nodiscard]] bool is_paused() const { return !is_closed() && uv_is_active(handle()) == 0; }
  };

  ~ConnectionDriver() override {
    for (const Link& one : links_) {
      if (one.connection) one.connection->close();
      test::close_socket(one.socket);
    }
    test::close_socket(silent_node);
    server->close();
    server_loop.drain();
    static_cast<void>(std::signal(SIGPIPE, on_sigpipe_));
  }

  Link& open(bool says_unavailable = false) {
    std::array<int, 2> ends{};
    EXPECT_EQ(socketpair(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0, ends.data()), 0);
    const int buffer_bytes = 64 << 10;
    for (const int end : ends) setsockopt(end, SOL_SOCKET, SO_SNDBUF, &buffer_bytes, sizeof buffer_bytes);
    const auto connection = std::make_shared<Connection>(*server, shared, true, says_unavailable);
    EXPECT_EQ(uv_pipe_open(reinterpret_cast<uv_pipe_t*>(connection->stream()), ends[0]), 0);
    connection->start();
    return links_.emplace_back(Link{connection, ends[1], {}});
  }
  static std::string encoded(const Arguments& args, std::size_t times = 1) {
    std::string bytes;
    for (; times > 0; --times) redis::append_command(bytes, {args.begin(), args.end()});
    return bytes;
  }
  // Sends as much as the agent accepts, and reads nothing.
  void feed(Link& to, const std::string& bytes = "") {
    std::string_view rest = to.unsent += bytes;
    const auto progress = [&] {
      return std::array<std::uint64_t, 3>{rest.size(), gauges.buffered, statistics.commands[Statistics::ok]};
    };
    for (int idle_turns = 0; idle_turns < 4;) {
      const auto before = progress();
      const ssize_t sent = ::send(to.socket, rest.data(), rest.size(), 0);
      if (sent > 0) rest.remove_prefix(static_cast<std::size_t>(sent));
      uv_run(server_loop, UV_RUN_NOWAIT);
      run(first, [] {});
      idle_turns = progress() == before ? idle_turns + 1 : 0;
    }
    to.unsent.erase(0, to.unsent.size() - rest.size());
  }
  // Sends the bytes, and returns all replies that need no time to pass.
  std::string talk(Link& to, const std::string& bytes = "") {
    std::string replies;
    std::string buffer(256U << 10U, ' ');
    for (feed(to, bytes);; feed(to)) {
      const ssize_t size = recv(to.socket, buffer.data(), buffer.size(), 0);
      if (size <= 0) return replies;
      replies.append(buffer, 0, static_cast<std::size_t>(size));
    }
  }
  // Whether the loop gets to block, instead of spinning.
  bool comes_to_rest() {
    for (int turn = 0; turn < 10; ++turn) {
      uv_run(server_loop, UV_RUN_NOWAIT);
      if (uv_backend_timeout(server_loop) != 0) return true;
    }
    return false;
  }

 private:
  std::deque<Link> links_;
  void (*on_sigpipe_)(int) = std::signal(SIGPIPE, SIG_IGN);
};

}  // namespace redlock::agent
