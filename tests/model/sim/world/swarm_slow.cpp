// The properties of runs in which a majority of the nodes always answers within a third of the TTL (rules L9
// and L10). All timeouts have their default values.
#include "tests/model/sim/world/random.h"
#include "tests/model/sim/world/swarm.h"

namespace redlock::sim {

using namespace std::chrono_literals;
using core::Micros;

Swarm Swarm::draw_slow(std::uint64_t seed) {
  Dice dice(seed ^ 0x510A0DE5ULL);
  Swarm s;
  const int sizes[] = {1, 3, 3, 3, 5, 5, 2, 4};
  s.nodes = dice.pick(sizes);
  s.processes = static_cast<int>(dice.between(1, 3));
  s.actors = static_cast<int>(dice.between(1, 2));
  s.names = dice.chance(250000) ? 2 : 16;
  s.calls_per_actor = 20;
  const core::Millis ttls[] = {600ms, 3s, 10s, 10s, 20s};
  s.ttl_low = s.ttl_high = s.max_ttl = dice.pick(ttls);
  const Micros ttl = s.max_ttl;

  s.delay_min = 50us;
  s.delay_max = dice.coin() ? 100us : 2ms;
  s.reconnect_max = dice.coin() ? Micros{1ms} : ttl / 100;
  s.hand_over_max = s.subscribe_max = 1ms;
  s.refused_fails_fast = s.kill_leftovers = true;
  s.backlog = 1000;
  s.faults_stop = ttl * 8;
  s.lag_every = ttl / 8;
  s.lag_max = ttl / 3;
  s.minority = static_cast<Minority>(dice.below(3));

  s.guard = dice.chance(900000);
  s.wait_queue = dice.chance(800000);
  s.nodes_in_step = true;
  s.fenced_per_million = ttl >= 1s && dice.chance(300000) ? 500000 : 0;
  s.watchdog_per_million = 1000000;
  s.try_per_million = dice.coin() ? 1000000 : 500000;
  s.think_max = ttl;
  s.hold_max = dice.coin() ? ttl * 4 : ttl / 10;
  return s;
}

}  // namespace redlock::sim
