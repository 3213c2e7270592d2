// The properties of runs in which the nodes are slots of a cluster. They have random numbers of their own.
// See swarm.h.
#include <algorithm>
#include <utility>

#include "tests/model/sim/world/random.h"
#include "tests/model/sim/world/swarm.h"

namespace redlock::sim {

using namespace std::chrono_literals;
using core::Micros;
using core::Millis;

void Swarm::use_cluster(std::uint64_t seed) {
  Dice dice(seed ^ 0xC1057E2ULL);
  const int slots[] = {1, 1, 1, 3, 3, 5};
  nodes = dice.pick(slots);
  masters = static_cast<int>(dice.between(2, 6));
  processes = static_cast<int>(dice.between(2, 3));
  guard = true;
  only_a_minority = rolls = false;
  // Clocks are not stepped, since clients have not read those of both servers.
  demote_every = step_every = idle_first = 0us;
  creep_ppm = 0;
  crowd = 0;
  // Short times, so that a slot can settle several times within the run.
  ttl_high = std::min(ttl_high, 1000ms);
  ttl_low = std::min(ttl_low, ttl_high);
  max_ttl = 1000ms;
  named_for = Millis{dice.between(500, 1000)};
  grace = named_for * 6 / 5;
  faults_stop = dice.between(Micros{3s}, 9s);
  move_every = dice.between(Micros{1s}, 3s);
  think_max = std::max(think_max, Micros{500ms});
  // A different clock makes clients let the new owner settle, too. That would hide a fault in the other
  // rules.
  nodes_in_step = fenced_per_million > 0 || dice.chance(800000);
  for (auto* ppm : {&client_ppm_low, &client_ppm_high, &node_ppm_low, &node_ppm_high})
    *ppm = std::clamp<std::int64_t>(*ppm, -400, 400);
}

void Swarm::use_one_shard(std::uint64_t seed) {
  use_cluster(seed);
  nodes = 1;
  masters = 2;
  starts_with_one_shard = true;
}

}  // namespace redlock::sim
