// A client::Client on a libuv loop, which the library or the user runs. The host has the connections, timers
// and clocks that the client uses. Only the loop's thread may use it.
//
// It always shuts down in these steps:
//
//   1. The owner ends its leases, so that their holders know that they lost the locks, and calls drain().
//      This comes first, since other clients can get the locks after the releases.
//   2. The client answers the callers that wait for a lock, and sends the releases.
//   3. The nodes have a limited time to answer. That time starts again whenever they confirm the removal of a
//      key, so that even thousands of locks are released.
//   4. If too few nodes have answered, some callers still wait for a result. The owner answers them now.
//   5. Connections and timers close. With the last handle, the client is destroyed. libuv uses the host's
//      memory until then.
#pragma once

#include <uv.h>

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "lock/client/client.h"
#include "lock/net/configure.h"
#include "lock/net/link/node_link.h"
#include "lock/net/link/raw_answer.h"
#include "lock/net/loop/wake_timer.h"
#include "lock/os/clocks.h"  // IWYU pragma: export

namespace redlock::net {

class ClusterSurvey;

class UvHost final : public client::Host {
 public:
  UvHost(uv_loop_t* loop, Configuration configuration);
  ~UvHost() override;

  [[nodiscard]] const HostConfig& config() const { return shared_; }
  // These two are valid until is_closed() returns true.
  [[nodiscard]] client::Client& client() { return *client_; }
  [[nodiscard]] NodeLink& link(core::Node node) { return *nodes_[core::position(node)]; }

  // Logs the warnings about the options, and begins to connect to every node.
  void start(const std::vector<std::string>& warnings = {});
  // Returns true if the client is connected to all nodes.
  [[nodiscard]] bool connected() const;
  // Sends commands, as RESP, to a Redis server. `done` is called exactly once, with all replies. Like other
  // requests, the commands wait for the first connection, and `timeout` runs from the moment they are sent.
  void raw(core::Node node, const std::string& resp, int replies, core::Micros timeout,
           std::function<void(RawAnswer)> done);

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
  // Does only step 5. Use it for a client that has nothing to release. Requests without an answer never get
  // one.
  void close();
  [[nodiscard]] bool is_closed() const { return client_ == nullptr; }

  // ---- for the client
  [[nodiscard]] core::Instant now() override { return os::read_clocks(); }
  [[nodiscard]] core::Micros wall() override { return os::wall_clock(); }
  [[nodiscard]] client::Random random() override { return shared_.random.draw(); }
  void subscribe(core::Waiter waiter) override;
  void wake_at(std::optional<core::Instant> at) override { wake_.set(at); }
  void wake_at_iteration_end() override;

 private:
  struct Drain {
    core::Micros began;
    core::Micros checked_at = began;
    core::Micros silence{0};      // for how long the nodes have confirmed no removal
    std::uint64_t confirmed = 0;  // the number of confirmed removals at the last check
  };

  ClusterSurvey* survey_for(const NodeUrl& url);
  void end_iteration(bool after_poll);

  Lifetime lifetime_;
  IterationEnd iteration_end_;
  WakeTimer wake_;
  HostContext shared_;
  std::vector<std::unique_ptr<ClusterSurvey>> surveys_;
  std::vector<std::unique_ptr<NodeLink>> nodes_;
  std::unique_ptr<client::Client> client_;
  bool client_waits_for_end_ = false;
  bool closing_ = false;

  uv_timer_t drain_timer_{};
  core::Millis drain_limit_;
  std::optional<Drain> drain_;  // during step 3
  End end_;
};

}  // namespace redlock::net
