// A connection to a Redis server that is not one of the lock nodes, for arbitrary commands. It works like the
// connection to a node: it takes the same URLs, logs in, and reconnects when it breaks. Only the loop's
// thread may use it.
#pragma once

#include <uv.h>

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "redlock/error.h"
#include "redlock/options.h"
#include "redlock/result.h"

namespace redlock::plain {

struct Answer {
  enum class Kind : std::uint8_t { nil, integer, text };
  Kind kind = Kind::nil;
  std::int64_t number = 0;
  std::string text{};
};

class RedisServer {
 public:
  using Command = std::vector<std::string>;
  // The answers to the commands, in their order. The error says why there are none, or what the server refused.
  using Answered = std::function<void(expected<std::vector<Answer>, std::string>)>;

  // `options.nodes` must contain only this server's URL. The error is `invalid`, and says what is wrong
  // with the options.
  static expected<std::unique_ptr<RedisServer>, Error> connect(uv_loop_t* loop, const ClientOptions& options);
  RedisServer(const RedisServer&) = delete;
  RedisServer& operator=(const RedisServer&) = delete;
  // Call close() before, and run the loop until all handles are closed.
  ~RedisServer();

  // Sends the commands in one write. `answered` is called once, and not before this call returns.
  void ask(const std::vector<Command>& commands, std::chrono::milliseconds timeout, Answered answered);
  void close();

 private:
  struct Impl;
  explicit RedisServer(std::unique_ptr<Impl> impl);
  std::unique_ptr<Impl> impl_;
};

// Asks the server whether it belongs to a Redis Cluster, and blocks until it answers. Returns false if it does not
// answer within the connect timeout.
bool is_cluster_member(const ClientOptions& options);

}  // namespace redlock::plain
