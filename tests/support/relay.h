// An unreliable connection to a real server. It forwards bytes, late or one by one if asked to, and cuts a
// connection after a given number of bytes. It has a thread with one poll loop.
#pragma once

#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <optional>
#include <string>
#include <thread>
#include <vector>

#include "tests/support/sockets.h"

namespace redlock::test {

class Relay {
 public:
  struct Options {
    bool byte_by_byte = false;  // sends each byte to the client in a segment of its own
    // Returns the number of bytes, in both directions together, after which the relay cuts this connection.
    // Empty: never. Connections are numbered from 0. The relay calls this on its own thread.
    std::function<std::optional<std::size_t>(int connection)> cut_after{};
    std::function<std::chrono::milliseconds()> reply_delay{};  // also called on the relay's thread
    int request_bytes_per_second = 0;                          // 0: no limit
  };

  Relay(std::uint16_t server_port, Options options);
  ~Relay();
  Relay(const Relay&) = delete;
  Relay& operator=(const Relay&) = delete;

  [[nodiscard]] std::uint16_t port() const { return port_; }
  [[nodiscard]] int accepted() const { return accepted_; }
  [[nodiscard]] int cuts() const { return cuts_; }
  // Cuts every open connection, after forwarding what the client has sent. Connections opened later work.
  void cut();
  // Stops forwarding on every open connection, but still accepts its bytes, as a load balancer may.
  // Connections opened later work.
  void fall_silent();
  // Forwards connections opened later to another server, as if the address had moved.
  void lead_to(std::uint16_t server_port) { server_port_ = server_port; }

 private:
  using Clock = std::chrono::steady_clock;
  struct Delayed {
    Clock::time_point due;
    std::string bytes;
  };
  struct Connection {
    Socket client;
    Socket server;
    std::optional<std::size_t> left;
    bool silent = false;
    std::deque<Delayed> requests{};
    std::deque<Delayed> replies{};
  };

  void run();
  void accept_one(std::vector<Connection>& connections);
  bool pass(Connection& connection, bool to_client);
  [[nodiscard]] bool delay(Connection& connection, bool to_client, std::string_view bytes) const;
  static bool send_due(std::deque<Delayed>& delayed, Socket socket);

  Options options_;
  std::atomic<std::uint16_t> server_port_;
  std::uint16_t port_ = 0;
  Socket listener_ = kInvalidSocket;
  SocketSignal wake_;
  std::atomic<int> accepted_{0};
  std::atomic<int> cuts_{0};
  std::atomic<bool> stopping_{false};
  std::atomic<bool> cut_now_{false};
  std::atomic<bool> silent_now_{false};
  std::thread thread_;
};

}  // namespace redlock::test
