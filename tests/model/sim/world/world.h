// The state that all parts of one simulated run share.
#pragma once

#include <algorithm>
#include <cstdint>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "redlock/token.h"
#include "tests/model/sim/world/event_queue.h"
#include "tests/model/sim/world/random.h"
#include "tests/model/sim/world/swarm.h"
#include "tests/model/sim/world/trace.h"

namespace redlock::sim {

struct World {
  World(std::uint64_t seed, const Swarm& with, bool keep_trace)
      : seed(seed), swarm(with), trace(keep_trace) {}

  // Each part of a run has its own random numbers. So if one part is left out to shorten a history, the
  // others do not change.
  enum class Luck : std::uint8_t {
    process,
    callers,
    server,
    connection,
    nodes,
    fault,
    subscription,
    sharing,
    several,
    lists,
    cluster,
    isolation,
    cohorts,
    replicas
  };
  [[nodiscard]] Dice dice_for(Luck what, std::uint64_t which, std::uint64_t nth = 0) const {
    Dice mixed(seed ^ (static_cast<std::uint64_t>(what) + 1) * 0xD6E8FEB86659FD93ULL);
    Dice again(mixed.next() ^ (which + 1) * 0xA5CB9243F0AEF1E5ULL);
    return Dice(again.next() ^ (nth + 1) * 0xC2B2AE3D27D4EB4FULL);
  }

  EventQueue queue;
  std::uint64_t seed;
  Swarm swarm;
  Trace trace;
  std::uint64_t connections = 0;
  std::uint64_t server_ids = 0;
  int lost_leases = 0;
  // The latest detached lease, which a job queue delivers to so many more callers of any process (S15).
  struct Job {
    std::string name;
    Token token;
    std::int64_t fencing = 0;
    int deliveries = 0;
    core::Micros sent{0};  // lies ahead of the event queue if the sender has stalled within a call
  };
  Job job{};
  std::optional<core::Micros> dropped_keys_at{};  // when a server last migrated or evicted keys
  core::Micros lag{0};  // slows down the whole network, in each direction; jitter takes up to a third off
  // The delay of each message to or from a node, beyond that of the swarm. Empty if all nodes are near.
  struct Route {
    core::Micros shortest{0};
    core::Micros longest{0};
  };
  std::vector<Route> routes{};
  // Tokens that may still have a key or a queue entry on a node, although their clients have removed it. That
  // is no fault: the key or entry expires by itself. So the check for leftovers (verify/rest.h) ignores these
  // tokens. The causes are:
  //   - A node executed a request so late that the client no longer expected its effect.
  //   - A node got its data from an old snapshot or from another node.
  //   - A node's clock was stepped back, so its keys live longer.
  std::set<Token> very_late;
  // Both may be empty. They are called when a node has executed a request for a key, and when it may have
  // lost data.
  std::function<void(int node, int process, const std::string& key)> on_request;
  std::function<void(int node)> on_data_loss;

  // Whether the injected faults have stopped. After that nothing breaks, stops or is refused.
  [[nodiscard]] bool calm() const { return queue.now() >= swarm.faults_stop; }
  // For a caller that only tries, and last paused at `last`. A try that fails at once has reached no node, so
  // repeating it sooner would only cost time.
  core::Micros pause_after_try(core::Micros& last) const {
    const bool failed_at_once = queue.now() - last < swarm.delay_min;
    const core::Micros pause = failed_at_once ? 10 * swarm.delay_max : core::Micros{1};
    last = queue.now() + pause;
    return pause;
  }
  // After the injected faults have stopped, the network is fast, too. Otherwise a lease whose ttl is shorter
  // than a round trip could never be granted.
  core::Micros network_delay(Dice& dice) const {
    const auto least = calm() ? std::min(swarm.delay_min, kCalmDelay) : swarm.delay_min;
    const auto spread = (calm() ? std::min(swarm.delay_max, kCalmDelay) : swarm.delay_max) - least;
    const auto slowness = lag > core::Micros{0} ? dice.between(lag * 2 / 3, lag) : lag;
    return least + slowness + (spread > core::Micros{0} ? dice.skewed(spread) : core::Micros{0});
  }
  core::Micros network_delay(Dice& dice, int server) const {
    const core::Micros usual = network_delay(dice);
    if (routes.empty()) return usual;
    const Route& route = routes[static_cast<std::size_t>(server)];
    return usual + dice.between(route.shortest, route.longest);
  }
  [[nodiscard]] int backlog() const { return calm() ? 1000 : swarm.backlog; }

  static constexpr core::Micros kCalmDelay{500};
};

}  // namespace redlock::sim
