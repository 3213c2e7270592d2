// Two agents and a client of the library on three nodes, with the real code of all three. Requests run in the
// order in which they were sent, except where a list of *deviations* says otherwise. So a run is the same for
// the same list.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "tests/support/verify/one_redis.h"

namespace redlock::agents {

struct Deviation {
  enum class Kind : std::uint8_t {
    overtaken,   // all other requests that are under way run before this connection's
    stalled,     // the connection delivers nothing until all others have been quiet for 20 ms
    cut,         // the connection breaks, and its requests are lost
    unanswered,  // the connection breaks after the request has run
    doubted      // no reply counts to what its process has sent so far, as when the guard doubts the clocks
  };
  static constexpr int kKinds = 5;
  std::size_t step = 0;  // how many requests have had their turn before
  Kind kind = Kind::overtaken;
};

// The commands of each agent's client, one after the other. `before` are sent through the first agent,
// without faults.
struct Play {
  std::vector<verify::Command> before;
  std::vector<verify::Command> first;
  std::vector<verify::Command> second;
  bool has_stored_lock = false;  // the nodes begin with a long lock (stored_lock.h)
};

struct Performance {
  std::size_t steps = 0;
  std::vector<std::string> violations;
};

// The client of the library tries once for the lock, at the same time as the agents' clients begin. If the
// play has a stored long lock, all agents are then stopped for ten minutes, and a new one reads and takes the
// lock.
Performance perform(const Play& play, const std::vector<Deviation>& deviations);

}  // namespace redlock::agents
