// The properties of runs in which many callers of a process want the same lock, so that leases pass among
// them (rules S14 and L8). They can be combined with lists, several names, clusters and agents.
#include <algorithm>
#include <utility>

#include "tests/model/sim/world/random.h"
#include "tests/model/sim/world/swarm.h"

namespace redlock::sim {

using namespace std::chrono_literals;
using core::Micros;

void Swarm::use_cohorts(std::uint64_t seed) {
  Dice dice(seed ^ 0xC0407275ULL);
  faults_stop -= std::exchange(idle_first, 0us);
  crowd = 0;
  processes = std::clamp(processes, 2, 3);
  actors = static_cast<int>(dice.between(3, 6));
  if (several == 0) names = 1;
  calls_per_actor = 16;
  // Callers that call again at once would have finished before most faults happen.
  burst_every = faults_stop / 8;
  think_max = 1ms;
  const Micros holds[] = {200us, 2ms, 10ms, 40ms};
  hold_max = dice.pick(holds);
  usual_ttl = core::Millis{dice.between(ttl_low.count(), ttl_high.count())};
  if (fenced_per_million > 0) fenced_per_million = std::max(fenced_per_million, 900000U);
  try_per_million = std::min(try_per_million, 100000U);
  expire_per_million = std::min(expire_per_million, 100000U);
  min_hold_per_million = std::min(min_hold_per_million, 100000U);
  share_per_million = std::min(share_per_million, 200000U);
}

}  // namespace redlock::sim
