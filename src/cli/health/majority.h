// Knows whether a majority of the nodes could grant a lock, from the latest results of the client's guard and
// of the trial votes. So a health check costs no request to the nodes.
#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "cli/health/server.h"
#include "redlock/observer.h"
#include "redlock/options.h"

namespace redlock::cli {

// Returns a line such as "2 of 5 nodes vote, 3 needed".
Health majority_health(int voting, std::size_t nodes);

class Majority final : public Observer {
 public:
  enum class Writes : std::uint8_t { not_refused, refused, awaiting_check };

  // Becomes the observer of `client`, and passes events of locks on to the one that it had.
  static std::shared_ptr<Majority> observe(ClientOptions& client);
  Majority(std::size_t nodes, std::shared_ptr<Observer> next)
      : votes_until_(nodes), writes_(nodes), next_(std::move(next)) {}

  // Any thread may call this. It takes no mutex, on which the client's thread might have to wait.
  [[nodiscard]] Health health(
      std::chrono::steady_clock::time_point now = std::chrono::steady_clock::now()) const;

  // Any thread may call this. `node` is a position in ClientOptions::nodes.
  void set_writes(std::size_t node, Writes writes) { writes_.at(node) = writes; }

  void on_node(const NodeEvent& event) override;
  void on_lock(const LockEvent& event) override {
    if (next_) next_->on_lock(event);
  }
  [[nodiscard]] bool logs_locks() const override { return next_ && next_->logs_locks(); }

 private:
  std::vector<std::string> labels_;  // in the order of their first events, which is that of the options
  std::vector<std::atomic<std::chrono::steady_clock::time_point>> votes_until_;
  std::vector<std::atomic<Writes>> writes_;
  const std::shared_ptr<Observer> next_;
};

}  // namespace redlock::cli
