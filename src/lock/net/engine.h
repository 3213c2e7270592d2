// A private event loop with a client on it, made from the public options. The blocking API and the
// administration calls use it. Only one thread at a time may use an Engine.
#pragma once

#include <uv.h>

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "lock/client/client.h"
#include "lock/core/base/time.h"
#include "lock/net/hosted_client.h"
#include "lock/net/uv_host.h"
#include "redlock/error.h"
#include "redlock/options.h"
#include "redlock/result.h"

namespace redlock::net {

class Engine {
 public:
  // A client that only looks creates no database file and no table.
  enum class Purpose : std::uint8_t { locks, administration, looking };

  // Checks the options. Nothing connects before start(). The error is `invalid`, or `overloaded` if the system has no
  // file descriptor left for a loop.
  static expected<std::unique_ptr<Engine>, Error> create(const ClientOptions& options,
                                                         Purpose purpose = Purpose::locks);
  // If finish() was not called, the destructor ends the client without waiting for answers of the nodes. So
  // call drain() and finish() if the client may have something to release.
  ~Engine();
  Engine(const Engine&) = delete;
  Engine& operator=(const Engine&) = delete;

  [[nodiscard]] uv_loop_t* loop() { return &loop_; }
  // host() and client() are valid until finish() is called.
  [[nodiscard]] UvHost& host() { return hosted_->host(); }
  [[nodiscard]] client::Client& client() { return hosted_->client(); }
  [[nodiscard]] const std::vector<std::string>& labels() const { return labels_; }
  [[nodiscard]] const std::vector<NodeUrl>& urls() const { return urls_; }
  [[nodiscard]] const std::string& machine() const { return machine_; }  // this machine's host name
  // Returns the log function from the options, wrapped so that its exceptions are caught. May be empty.
  [[nodiscard]] const std::function<void(LogLevel, std::string_view)>& log() const { return log_; }

  void start();
  // Runs the loop until `over` returns true, or until `limit` has passed. `over` is called after each
  // iteration. Returns the last result of `over`.
  bool run_until(const std::function<bool()>& over, std::optional<core::Millis> limit = std::nullopt);
  // Sends what was requested and handles what has arrived, without waiting.
  void run_now();
  // Returns the time until the loop's next timer is due, or Millis::max() if there is none.
  [[nodiscard]] core::Millis rests_for();
  // Begins to end the client: it releases its locks, and the nodes get a limited time to answer (see
  // hosted_client.h). May be called from inside a callback of the loop.
  void drain(HostedClient::End end = {}, std::optional<core::Millis> limit = std::nullopt);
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
  std::vector<NodeUrl> urls_;
  std::string machine_;
  std::function<void(LogLevel, std::string_view)> log_;
  std::optional<HostedClient> hosted_;
};

}  // namespace redlock::net
