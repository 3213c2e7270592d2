// A client::Client and its UvHost (uv_host.h) on an event loop, which the library or the user runs. Client and host
// always shut down in these steps:
//
//   1. The owner ends its leases, so that their holders know that they lost the locks, and calls drain().
//      This comes first, since other clients can get the locks after the releases.
//   2. The client answers the callers that wait for a lock, and sends the releases.
//   3. The nodes have a limited time to answer. That time starts again whenever they confirm the removal of a key,
//      so that even thousands of locks are released.
//   4. If too few nodes have answered, some callers still wait for a result. The owner answers them now.
//   5. Connections and timers close. With the last handle, client and host are destroyed.
#pragma once

#include <uv.h>

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>

#include "lock/client/client.h"
#include "lock/core/base/time.h"
#include "lock/net/configure.h"
#include "lock/net/uv_host.h"

namespace redlock::net {

class HostedClient {
 public:
  // Nothing connects before host().start().
  HostedClient(uv_loop_t* loop, Configuration configuration);
  HostedClient(const HostedClient&) = delete;
  HostedClient& operator=(const HostedClient&) = delete;

  // host() and client() are valid until is_closed() returns true.
  [[nodiscard]] UvHost& host() { return *host_; }
  [[nodiscard]] client::Client& client() { return *client_; }

  struct End {
    std::function<void()> unanswered;  // called in step 4; may be empty
    std::function<void()> closed;      // called after step 5; may be empty, and may destroy this object
  };
  // Begins steps 2 to 5, which continue as the loop runs. Call it once at most, and not after close().
  // `limit` is the time limit of step 3; the default comes from the configuration.
  void drain(End end, std::optional<core::Millis> limit = std::nullopt);
  // Ends step 3 if the nodes have answered, or if their time is over. A timer calls this every few
  // milliseconds. An owner that runs the loop itself also calls it after each iteration, so as not to wait
  // for the timer. Never call it from inside a callback of the client.
  void check_drained();
  // Does only step 5. Use it for a client that has nothing to release.
  void close();
  [[nodiscard]] bool is_closed() const { return open_ == 0; }

 private:
  void closed_one();

  std::unique_ptr<UvHost> host_;
  std::unique_ptr<client::Client> client_;
  core::Millis limit_;
  uv_timer_t timer_{};
  bool draining_ = false;
  core::Micros drain_until_{0};
  core::Micros checked_at_{0};
  core::Micros silence_{0};      // for how long the nodes have confirmed no removal
  std::uint64_t confirmed_ = 0;  // the number of confirmed removals at the last check
  End end_;
  int open_ = 2;  // counts the host and the timer until each is closed
};

}  // namespace redlock::net
