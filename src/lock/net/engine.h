// A private event loop with a client on it, made from the public options. The blocking API and the
// administration calls use it. Only one thread at a time may use an Engine.
#pragma once

#include <uv.h>

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "lock/core/base/time.h"
#include "lock/net/uv_host.h"
#include "redlock/error.h"
#include "redlock/options.h"
#include "redlock/result.h"

namespace redlock::net {

class Engine {
 public:
  // A client that only reads creates no database file and no table.
  enum class Purpose : std::uint8_t { locks, administration, reading };

  // Checks the options. Nothing connects before host().start(). The error is `invalid`, or `overloaded` if
  // the system has no file descriptor left for a loop.
  static expected<std::unique_ptr<Engine>, Error> create(const ClientOptions& options,
                                                         Purpose purpose = Purpose::locks);
  // If finish() was not called, the destructor ends the client without waiting for answers of the nodes. So
  // call host().drain() and finish() if the client may have something to release.
  ~Engine();
  Engine(const Engine&) = delete;
  Engine& operator=(const Engine&) = delete;

  [[nodiscard]] uv_loop_t* loop() { return &loop_; }
  [[nodiscard]] UvHost& host() { return *host_; }
  [[nodiscard]] const std::vector<std::string>& labels() const { return labels_; }
  [[nodiscard]] const std::vector<NodeUrl>& urls() const { return host_->config().nodes; }
  [[nodiscard]] const std::string& machine() const { return machine_; }  // this machine's host name

  // Runs the loop until `over` returns true, or until `limit` has passed. `over` is called after each
  // iteration. Returns the last result of `over`.
  bool run_until(const std::function<bool()>& over, std::optional<core::Millis> limit = std::nullopt);
  // Sends what was requested and handles what has arrived, without waiting.
  void run_now();
  // Returns the time until the loop's next timer is due, or Millis::max() if there is none.
  [[nodiscard]] core::Millis rests_for();
  // Runs the loop until the client has ended, then closes the loop. If the owner has handles of its own on
  // the loop, it must have called uv_close() for them.
  void finish();

 private:
  Engine() = default;

  uv_loop_t loop_{};
  uv_timer_t limit_{};
  bool limit_passed_ = false;
  bool open_ = false;  // the loop is open
  std::vector<std::string> labels_;
  std::string machine_;
  std::optional<UvHost> host_;
};

}  // namespace redlock::net
