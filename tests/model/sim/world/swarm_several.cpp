// The properties of runs in which calls take several locks at once. They have random numbers of their own, so
// that the other properties of a seed stay the same. See swarm.h.
#include <utility>

#include "tests/model/sim/world/random.h"
#include "tests/model/sim/world/swarm.h"

namespace redlock::sim {

using namespace std::chrono_literals;
using core::Micros;
using core::Millis;

void Swarm::use_several_names(std::uint64_t seed) {
  Dice dice(seed ^ 0x5E7E2A1ULL);
  names = std::max(names, static_cast<int>(dice.between(2, 5)));
  several = static_cast<int>(dice.between(1, 3));
  faults_stop -= std::exchange(idle_first, Micros{0});
}

// Draws a ring: ten callers, in ten processes or in two, each take two neighbouring locks out of five. Nodes
// are killed and restarted again and again. With the guard, restarted nodes settle, and often there would be
// no majority that votes. So runs with the guard kill nodes less often.
Swarm Swarm::draw_ring(std::uint64_t seed) {
  Dice dice(seed ^ 0x214D6ULL);
  Swarm s;
  s.nodes = 5;
  s.names = 5;
  s.processes = dice.chance(700000) ? 10 : 2;
  s.actors = 1;
  s.calls_per_actor = 0;
  s.several = 10 / s.processes;
  s.ring_sections = 12;
  s.backlog = 1000;
  s.faults_stop = 6s;
  const Micros delays[] = {100us, 1ms, 10ms};
  s.delay_max = dice.pick(delays);
  s.delay_min = s.delay_max / 4;
  s.reconnect_max = 100ms;
  s.hand_over_max = 1ms;
  s.timer_late_max = 1ms;
  s.guard = dice.coin();
  s.max_ttl = s.ttl_low = s.ttl_high = 2s;
  s.crash_every = s.guard ? Micros{5s} : dice.between(Micros{500ms}, 3s);
  const Micros outages[] = {50ms, 300ms};
  s.outage_max = dice.pick(outages);
  s.wait_queue = true;
  s.subscribe_max = 1ms;
  s.think_max = 1ms;
  // While a restarted node settles, its votes do not count. A client may then have keys for up to 2 s without
  // getting its locks, and other calls overtake it. If each call holds its locks longer, fewer calls can
  // overtake in that time. So callers hold their locks for long in runs with the guard.
  const Micros holds[] = {1ms, 20ms, 200ms};
  s.crowd_hold = s.guard ? Micros{200ms} : dice.pick(holds);
  s.fenced_per_million = s.guard ? 1000000 : 0;
  s.nodes_in_step = true;
  return s;
}

}  // namespace redlock::sim
