// Connects to the address of a node's URL within a time limit. The name is looked up without blocking the
// loop. Then its addresses are tried one after the other. Each address gets an equal share of the time left,
// so that one that drops packets does not use up the time of the others.
#pragma once

#include <uv.h>

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "lock/core/base/time.h"
#include "lock/net/loop/lifetime.h"
#include "lock/net/socket/stream.h"
#include "lock/os/lookup.h"
#include "redlock/node_url.h"

namespace redlock::net {

struct Dialed {
  StreamPtr stream;   // null if the attempt failed
  std::string error;  // why it failed, for logs and errors
  bool timed_out = false;
};

class Dialer {
 public:
  using Done = std::function<void(Dialed)>;

  // `moved` is called when deadline() may have become earlier, so that the owner can set its timer again.
  Dialer(uv_loop_t* loop, Lifetime& lifetime, ReadBuffer& buffer, const NodeUrl& url,
         std::function<void()> moved);
  ~Dialer() { stop(); }
  Dialer(const Dialer&) = delete;
  Dialer& operator=(const Dialer&) = delete;

  // Sets the address for the next dial() and ends an attempt in progress.
  void aim_at(const NodeUrl& url);
  // Tries to connect until `limit`, a time of transport_clock(). Calls `done` once with the result, perhaps
  // before dial() returns, but not after stop(). At deadline(), the owner must call expire(), which tries
  // the next address or gives up.
  void dial(core::Micros limit, Done done);
  [[nodiscard]] core::Micros deadline() const { return address_limit_; }
  void expire(core::Micros now);
  // Ends an attempt without a result.
  void stop();

 private:
  void on_looked_up(const os::Found& found);
  void try_next();
  void on_opened(int status);
  void finish(Dialed dialed);

  uv_loop_t* loop_;
  Lifetime& lifetime_;
  ReadBuffer& buffer_;
  NodeUrl url_;
  std::function<void()> moved_;
  Done done_;  // empty while no attempt is running
  core::Micros limit_{0};
  core::Micros address_limit_{0};
  std::unique_ptr<os::Lookup> lookup_;
  std::vector<sockaddr_storage> addresses_;
  std::size_t next_ = 0;
  StreamPtr stream_;
  std::string last_error_;
};

}  // namespace redlock::net
