// The floor: the minimum work of any lock that needs a majority of nodes, as a lower bound for benchmarks. It
// runs on the same event loop as the library's clients, and all workers share one connection per node.
// Acquire sends SET to all nodes, and is done when a majority has answered OK. Release sends a
// compare-and-delete to all nodes, and is done when a majority has deleted the key.
//
// The floor checks no validity and has no timeouts or reconnects, so it is not a usable lock. The library
// does all that, so it takes longer. The difference is the cost of these features.
//
// As `floor-checked`, it also sends the commands of the guard's check after each SET. It waits for their
// replies but ignores them, so it is the lower bound for a client with the guard.
//
// If a worker gets no majority and may wait, it removes its keys. After a millisecond it tries again with a
// new token. So the floor shows how fast a lock changes hands if clients only poll.
#pragma once

#include <hiredis/read.h>
#include <uv.h>

#include <chrono>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "arguments.h"

namespace redlock::bench {

class FloorSide {
 public:
  explicit FloorSide(const Arguments& a);
  FloorSide(const FloorSide&) = delete;
  FloorSide& operator=(const FloorSide&) = delete;
  ~FloorSide();

  // Sends `bytes` to every node. Calls done(true) when a majority has agreed, and done(false) as soon as so
  // many nodes have refused that no majority is possible. Of several commands, the first is the vote, which
  // counts when the last is answered.
  void send(const std::string& bytes, std::function<void(bool)> done, int commands = 1);
  [[nodiscard]] const std::string& script_hash() const { return script_hash_; }

 private:
  struct Operation {
    int yes = 0;
    int no = 0;
    int commands = 1;
    std::function<void(bool)> done;
  };
  struct Connection {
    union {
      uv_tcp_t tcp{};
      uv_pipe_t pipe;
    };
    uv_connect_t connecting{};
    redisReader* reader = nullptr;
    std::string out;
    std::deque<std::shared_ptr<Operation>> waiting;
    int replies = 0;   // to the oldest operation, so far
    bool yes = false;  // the first of them
    FloorSide* side = nullptr;
    char in[16384]{};
    uv_stream_t* stream() { return reinterpret_cast<uv_stream_t*>(&tcp); }
  };

  // `port` counts if `path`, that of a Unix socket, is empty.
  void connect(int port, const std::string& path);
  void flush();
  void on_bytes(Connection& connection, ssize_t count, const char* bytes);
  void count(Operation& operation, bool yes) const;

  std::vector<std::unique_ptr<Connection>> connections_;
  uv_prepare_t before_poll_{};
  std::string script_hash_;  // the server's hash of the compare-and-delete script
  int quorum_;
  bool dirty_ = false;
  int pending_connects_ = 0;
};

class FloorWorker {
 public:
  using Side = FloorSide;

  FloorWorker(Side& side, const Arguments& a, std::optional<std::chrono::milliseconds> wait);
  void acquire(const std::string& name, std::function<void(const std::string&)> done);
  void release(std::function<void(bool)> done) const;

 private:
  void attempt();

  FloorSide& side_;
  std::string ttl_;
  bool once_;
  std::string check_;  // the commands of the guard's check, or empty
  std::string name_;
  std::string token_;
  std::function<void(const std::string&)> done_;
  uv_timer_t* pause_;  // on the heap, because workers are moved; libuv uses it until the process ends
};

}  // namespace redlock::bench
