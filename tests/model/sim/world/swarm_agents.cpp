// The properties of runs with agents. They have random numbers of their own. See swarm.h.
#include <algorithm>
#include <utility>

#include "tests/model/sim/world/random.h"
#include "tests/model/sim/world/swarm.h"

namespace redlock::sim {

using namespace std::chrono_literals;
using core::Micros;

namespace {

// For rule A4: the network is fast, agents are restarted at once, and only a minority of the nodes fails.
Swarm with_a_failing_minority(Dice& dice) {
  Swarm s;
  s.only_a_minority = s.guard = s.wait_queue = s.refused_fails_fast = true;
  s.nodes = dice.coin() ? 3 : 5;
  s.names = static_cast<int>(dice.between(1, 3));
  s.actors = static_cast<int>(dice.between(1, 2));
  s.delay_min = 50us;
  s.delay_max = 300us;
  s.reconnect_max = 100ms;
  s.hand_over_max = s.subscribe_max = 1ms;
  s.backlog = 1000;
  s.max_ttl = s.ttl_high = 1500ms;
  s.ttl_low = 300ms;
  s.outage_max = 1s;
  s.rolls = dice.coin();
  s.faults_stop = s.rolls ? s.roll_time() * s.nodes : 5s;
  const auto sometimes = [&] { return dice.coin() ? dice.between(Micros{100ms}, 1s) : 0us; };
  s.forget_every = s.rolls ? 50ms : sometimes();
  // After a step of one clock, the guard asks all nodes. So a slow one would delay it, which A4 does not
  // forbid.
  if (!s.rolls && dice.chance(200000)) {
    s.step_every = 1s;
  } else {
    for (Micros* every : {&s.crash_every, &s.stall_every, &s.slow_every, &s.cut_every}) *every = sometimes();
  }
  s.death_every = dice.chance(400000) ? dice.between(Micros{1s}, 5s) : 0us;
  s.think_max = dice.coin() ? Micros{20ms} : Micros{1s};
  s.hold_max = 1s;
  s.cancel_per_million = dice.coin() ? 0 : 200000;
  s.expire_per_million = 300000;
  return s;
}

}  // namespace

void Swarm::use_agents(std::uint64_t seed) {
  Dice dice(seed ^ 0xA6E27ULL);
  if (creep_ppm != 0 || dice.chance(250000)) *this = with_a_failing_minority(dice);
  agents = true;
  processes = static_cast<int>(dice.between(2, 4));
  native_every = dice.coin() ? 3 : 0;
  names = std::min(names, 2 + (only_a_minority ? 1 : 0));
  calls_per_actor = 25;
  faults_stop -= std::exchange(idle_first, Micros{0});
  crowd = 0;
  if (!guard) max_ttl = ttl_high;
  // A lock of max_ttl must leave time for the commands that follow its grant.
  max_ttl = std::max(max_ttl, 600ms);
  const std::uint32_t shares[] = {0, 100000, 500000};
  limit_per_million = dice.pick(shares);
  foreign_per_million = dice.pick(shares);
  leases_per_million = dice.chance(200000) ? 200000 : 0;
  reuses_values = dice.chance(300000);
  scripts_per_million = dice.chance(300000) ? 300000 : 0;
}

void Swarm::use_libraries(std::uint64_t seed) {
  Dice dice(seed ^ 0x11B5ULL);
  use_agents(seed);
  libraries = true;
  use_of_libraries = static_cast<LibraryUse>(dice.below(3));
  if (seed % 8 == 7) use_of_libraries = LibraryUse::signals;
  if (seed % 8 == 3) use_of_libraries = LibraryUse::crowd;
  const char types[] = {'s', 'h', 'z'};
  value_type = dice.pick(types);
  if (value_type != 's') scripts_per_million = 0;
  hears_losses = dice.chance(200000);
  actors = 1;
}

void Swarm::use_resumes(std::uint64_t seed) {
  use_agents(seed);
  libraries = resumes = true;
  use_of_libraries = LibraryUse::tokens;
  released_agents_per_million = seed % 3 == 0 ? 300000 : 0;
  reuses_values = false;  // so that there are overwrites
  actors = 1;
}

}  // namespace redlock::sim
