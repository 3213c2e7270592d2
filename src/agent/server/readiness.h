// Tracks whether the agent could acquire a lock, and logs why not. A node counts if the guard accepts its
// votes and it grants a trial vote. Both use the agent's own connections, once a second.
#pragma once

#include <uv.h>

#include <chrono>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "admin/nodes/trial_votes.h"
#include "lock/core/guard/guard.h"
#include "lock/net/uv_host.h"
#include "redlock/options.h"

namespace redlock::agent {

class Readiness {
 public:
  // Gets the number of nodes that count, and what is wrong with the others. Called at least once a second.
  using Report = std::function<void(int voting, const std::string& reasons)>;

  // The guard verifies the nodes of an idle client only if that client has an observer.
  Readiness(uv_loop_t* loop, net::UvHost& host, ClientOptions client, Report report);
  Readiness(const Readiness&) = delete;
  Readiness& operator=(const Readiness&) = delete;

  // The client's guest must pass the replies to trial votes on to this object.
  client::Guest& trials() { return trials_; }
  void on_verdict(core::Node node, const core::Verification& found, Cause verdict);
  // The object must live until the loop has closed all handles.
  void close();

 private:
  using Clock = std::chrono::steady_clock;

  struct NodeState {
    std::string label;
    core::Node node{};
    Cause verdict = Cause::unverified;
    std::string verdict_text{};
    Clock::time_point verified_at{};
  };

  void check_nodes();
  [[nodiscard]] std::string trial_error(const NodeState& node) const;
  [[nodiscard]] std::string problem_of(const NodeState& node) const;
  void publish();
  void log_outage(const std::string& reasons);

  const ClientOptions client_;
  Report report_;  // empty after close()
  std::vector<NodeState> nodes_;
  admin::TrialVotes trials_;
  uv_timer_t timer_{};
  std::optional<Clock::time_point> failing_since_;
  Clock::time_point next_log_{};
  std::string logged_;  // the reasons that were last logged during the current outage
};

}  // namespace redlock::agent
