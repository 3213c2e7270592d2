// One connection of a client, which chaos_proxy forwards to a Redis node under simulated network conditions.
// The conditions belong to the listener that accepted it. A Connection owns its libuv handles, and deletes
// itself in the close callback of the last one.
#pragma once

#include <uv.h>

#include <array>
#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <random>
#include <string>

#include "proxy/conditions.h"

namespace redlock::chaos {

class Connection;

// What a Connection needs from its listener.
class ConnectionHost {
 public:
  virtual ~ConnectionHost() = default;
  virtual const Conditions& conditions(Direction direction) const = 0;
  virtual Counters& counters() = 0;
  virtual std::mt19937_64& random() = 0;
  virtual void forget(Connection* connection) = 0;
};

class Connection {
 public:
  // Accepts the connection that waits at `listener`, and connects to the server. Returns nullptr if one of
  // the two cannot begin.
  static Connection* accept(uv_stream_t* listener, ConnectionHost& host, const sockaddr_in& server);

  void reset();         // both ends see a reset
  void leave_client();  // closes the server's end without telling the client
  void conditions_changed();
  [[nodiscard]] bool has_gap() const { return gap_; }

 private:
  struct Chunk {
    std::int64_t due_us;
    std::string bytes;
  };
  struct Pipe {
    Connection* connection = nullptr;
    Direction direction{};
    uv_timer_t timer{};
    std::deque<Chunk> queue;
    std::size_t queued = 0;
    std::int64_t last_due_us = 0;
    std::optional<std::int64_t> left;  // bytes until the connection is cut
    std::size_t writing = 0;           // writes in progress
    bool source_ended = false;
    bool reading = false;
  };
  struct Write;

  Connection(uv_loop_t* loop, ConnectionHost& host);
  ~Connection() = default;

  uv_tcp_t& source(const Pipe& pipe) { return pipe.direction == Direction::up ? client_ : server_; }
  uv_tcp_t& sink(const Pipe& pipe) { return pipe.direction == Direction::up ? server_ : client_; }
  Pipe& pipe(Direction direction) { return pipes_[index(direction)]; }

  void connected(int status);
  void read_on(Pipe& pipe);
  void took(Pipe& pipe, const char* bytes, std::size_t size);
  std::int64_t due_of(Pipe& pipe, std::size_t size);
  void pump(Pipe& pipe);
  void write(Pipe& pipe, std::string bytes);
  void wrote(Pipe& pipe, int status);
  void draw_truncation(Pipe& pipe);
  void end_if_drained(Pipe& pipe);
  void close();
  void closed_one();

  ConnectionHost& host_;
  uv_tcp_t client_{};
  uv_tcp_t server_{};
  uv_connect_t connect_{};
  std::array<Pipe, 2> pipes_{};
  int open_handles_ = 4;
  bool server_up_ = false;
  bool half_open_ = false;
  bool gap_ = false;
  bool closing_ = false;
};

inline uv_stream_t* stream(uv_tcp_t& tcp) {
  return reinterpret_cast<uv_stream_t*>(&tcp);
}

}  // namespace redlock::chaos
