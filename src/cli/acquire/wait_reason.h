// Finds out why a lock is not granted yet, for the progress line and the log of a long wait.
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <vector>

#include "redlock/name.h"
#include "redlock/options.h"

namespace redlock::cli {

struct WaitReason {
  std::string brief;    // stays true for a while, so that a progress line can repeat it; empty: unknown
  std::string details;  // continues `brief` in a log, and may describe only this moment
  std::optional<std::chrono::steady_clock::time_point> ready_at{};  // when enough nodes will have settled

  // Returns `brief`, followed by the time that is left until `ready_at`.
  [[nodiscard]] std::string now() const;
};

// Asks the nodes, which takes seconds if some of them are silent.
WaitReason reason_to_wait(ClientOptions client, const std::vector<LockName>& locks);

}  // namespace redlock::cli
