// The health that a working thread has found last, for the thread of the HttpServer.
#pragma once

#include <chrono>
#include <mutex>
#include <string>
#include <utility>

#include "cli/health/server.h"
#include "redlock/options.h"

namespace redlock::cli {

class LatestHealth {
 public:
  // The working thread hangs if it does not call set() for `timeout`. Then neither check is good.
  explicit LatestHealth(std::chrono::milliseconds timeout, std::string thread = "the node monitoring thread")
      : timeout_(timeout), thread_(std::move(thread)) {}

  void set(Health health) {
    const std::lock_guard lock(mutex_);
    health_ = std::move(health);
    set_at_ = Clock::now();
  }
  [[nodiscard]] HealthChecks checks() const {
    return {[this] { return get(false); }, [this] { return get(true); }};
  }

 private:
  using Clock = std::chrono::steady_clock;

  [[nodiscard]] Health get(bool only_alive) const {
    const std::lock_guard lock(mutex_);
    if (Clock::now() - set_at_ > timeout_) return {false, thread_ + " is unresponsive"};
    return only_alive ? Health{true, "alive"} : health_;
  }

  const std::chrono::milliseconds timeout_;
  const std::string thread_;
  mutable std::mutex mutex_;
  Health health_{false, "the nodes have not responded yet"};
  Clock::time_point set_at_ = Clock::now();
};

// How long a thread may take to ask all nodes and to pause, if each of its requests waits for a silent node.
inline std::chrono::milliseconds max_round_time(const ClientOptions& client) {
  return std::chrono::seconds{10} + 10 * client.connect_timeout;
}

}  // namespace redlock::cli
