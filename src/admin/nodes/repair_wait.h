// Holds up a step of `redlock replace` until agents have repaired the long locks that depend on the old node,
// and gives up if they do not. An agent that runs may still be of no help: its node list may be outdated.
#pragma once

#include <chrono>
#include <cstddef>
#include <optional>
#include <string>

#include "admin/locks/long_locks.h"

namespace redlock::admin {

class RepairWait {
 public:
  // `voters` names the nodes that vote, for messages. `old_votes` is false if the old node is down or has
  // left.
  RepairWait(const ClientOptions& options, std::string voters, bool old_votes)
      : options_(options), voters_(std::move(voters)), old_votes_(old_votes) {}

  // Returns true if the step is safe now. A lock counts only if it has been in danger ever since the first
  // call, so locks that clients are just changing delay nothing.
  bool is_over(OneShot& shot, const core::NodeChange& change);
  // If waiting is pointless: why, and what to do.
  [[nodiscard]] const std::string& refusal() const { return refusal_; }
  [[nodiscard]] std::size_t pending() const { return found_.keys.size(); }
  [[nodiscard]] bool has_seen_locks() const { return found_.scan.locks > 0; }

 private:
  using Clock = std::chrono::steady_clock;

  [[nodiscard]] std::string remedy() const;

  const ClientOptions& options_;
  const std::string voters_;
  const bool old_votes_;
  EndangeredLocks found_;  // by the latest complete scan, if there was one
  std::string refusal_;
  Clock::time_point last_progress_ = Clock::now();
  Clock::time_point next_scan_{};
};

}  // namespace redlock::admin
