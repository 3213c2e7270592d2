// Checks rules L10, L13, A2 and A4 in routine operation, where they have no exemption. A call for a free lock
// succeeds if its wait allows for the round trips that it needs, and is never told that the lock is held.
#pragma once

#include <deque>
#include <optional>
#include <string>
#include <vector>

#include "lock/core/api/lock_request.h"
#include "tests/model/sim/routine/routine_network.h"

namespace redlock::sim {

// A call of the library, or what a client of an agent does with one lock.
struct RoutineCall {
  std::string who;
  core::LockRequest request;
  core::Micros client_started{0};
  core::Micros began{0};
  core::Micros answered = core::Micros::max();
  core::Micros ended = core::Micros::max();  // when it failed, or its release was answered
  bool is_granted = false;
  std::optional<ErrorCode> error{};
  // An agent's error in reply to any of the commands. The lock may then be held until it expires.
  std::string agent_error{};
};

struct RoutineResult {
  std::vector<std::string> violations;
  std::uint64_t calls = 0;
  std::uint64_t contended = 0;     // calls that had a rival
  std::uint64_t agent_errors = 0;  // among them
};

// `calls` are in the order in which they began.
RoutineResult check_routine(const std::deque<RoutineCall>& calls, const RoutineNetwork& network,
                            const Swarm& swarm);

}  // namespace redlock::sim
