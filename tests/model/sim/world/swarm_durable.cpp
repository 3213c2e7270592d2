// The properties of runs in which agents are compared with one durable Redis (rule A6). Nodes restart alone
// or together, but lose nothing. See swarm.h.
#include "tests/model/sim/world/random.h"
#include "tests/model/sim/world/swarm.h"

namespace redlock::sim {

using namespace std::chrono_literals;
using core::Micros;

Swarm Swarm::draw_durable(std::uint64_t seed) {
  Dice dice(seed ^ 0xD07AB1EULL);
  Swarm s;
  s.is_durable = s.agents = s.guard = s.refused_fails_fast = true;
  const int nodes[] = {1, 3, 3, 5};
  s.nodes = dice.pick(nodes);
  s.processes = static_cast<int>(dice.between(2, 3));
  s.actors = 1;
  s.names = static_cast<int>(dice.between(1, 2));
  s.calls_per_actor = 60;
  s.delay_min = 50us;
  s.delay_max = 2ms;
  s.reconnect_max = 200ms;
  s.backlog = 1000;
  s.node_ppm_low = s.client_ppm_low = -200;
  s.node_ppm_high = s.client_ppm_high = 200;
  s.max_ttl = s.ttl_high = 3s;
  s.ttl_low = 1500ms;
  s.outage_max = 1s;
  s.faults_stop = 9s;
  (dice.coin() ? s.power_every : s.crash_every) = dice.between(Micros{1s}, 4s);
  if (dice.chance(200000)) s.crash_every = s.power_every = 4s;
  s.death_every = dice.chance(300000) ? Micros{4s} : 0us;
  s.think_max = s.hold_max = 800ms;
  const std::uint32_t shares[] = {0, 100000, 500000};
  s.limit_per_million = dice.pick(shares);
  s.foreign_per_million = dice.pick(shares);
  s.scripts_per_million = dice.chance(300000) ? 500000 : 0;
  s.released_agents_per_million = dice.chance(300000) ? 400000 : 0;
  const char types[] = {'s', 's', 'h', 'z'};
  s.value_type = dice.pick(types);
  if (s.value_type != 's') s.scripts_per_million = 0;
  return s;
}

}  // namespace redlock::sim
