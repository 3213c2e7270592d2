// The properties of runs in which holders keep their leases while nodes settle (rules S12, S13 and L7). They
// can be combined with agents, lists, several names and clusters.
#include <algorithm>

#include "tests/model/sim/world/random.h"
#include "tests/model/sim/world/swarm.h"

namespace redlock::sim {

using namespace std::chrono_literals;
using core::Micros;

namespace {

// All nodes restart together, and nothing else fails. The TTL is the default.
Swarm with_restarts_alone(Dice& dice, const Swarm& drawn) {
  Swarm s;
  s.keeps_leases = s.guard = s.refused_fails_fast = s.nodes_in_step = true;
  s.nodes = drawn.nodes;
  s.names = drawn.names;
  s.several = drawn.several;
  s.agents = drawn.agents;
  s.wait_queue = drawn.wait_queue;
  s.permits = drawn.permits;
  s.share_per_million = drawn.share_per_million;
  s.fenced_per_million = drawn.fenced_per_million;
  s.processes = static_cast<int>(dice.between(2, dice.chance(50000) ? 12 : 4));
  s.actors = 1;
  s.calls_per_actor = 10;
  s.delay_min = 50us;
  s.delay_max = 2ms;
  s.reconnect_max = 300ms;
  s.hand_over_max = s.subscribe_max = 1ms;
  s.backlog = 1000;
  s.ttl_low = s.ttl_high = s.max_ttl = 10s;
  s.grace = 12s;
  s.watchdog_per_million = s.leases_per_million = 1000000;
  s.expire_per_million = 300000;
  s.think_max = 1s;
  s.hold_max = 20s;
  s.power_every = 2s;
  // A lease that was handed over a moment ago has only the TTL of its queue entry.
  s.outage_max = s.wait_queue ? 1500ms : 5s;
  s.faults_stop = 16s;
  return s;
}

// Callers that ask at the same moment get different permits on different nodes. Only some of these votes may
// be renewed.
void contend_for_shares(Dice& dice, Swarm& s) {
  s.share_per_million = 900000;
  s.permits = dice.chance(250000) ? 0 : static_cast<int>(dice.between(2, 4));
  s.names = 1;
  s.processes = static_cast<int>(dice.between(3, 6));
  s.think_max = 2ms;
}

// Attempts follow each other so closely that their keys would leave a holder no gap. A slower network keeps
// their number small.
void add_callers_that_only_try(Dice& dice, Swarm& s) {
  s.trying = static_cast<int>(dice.between(1, 2));
  s.processes = std::min(s.processes, 3) + s.trying;
  s.names = std::min(s.names, s.several > 0 ? 2 : 1);
  s.delay_min = 10ms;
  s.delay_max = 20ms;
}

void lose_data(Dice& dice, Swarm& s) {
  s.forget_every = dice.between(Micros{300ms}, 4s);
  if (dice.coin()) s.power_every = dice.between(Micros{1s}, 4s);
  s.is_volatile = dice.chance(300000);
  if (!s.is_volatile) return;
  s.evict_every = dice.between(Micros{500ms}, 3s);
  if (dice.coin()) s.forget_every = s.power_every = 0us;
}

}  // namespace

void Swarm::use_restarts(std::uint64_t seed) {
  Dice dice(seed ^ 0x2E57A275ULL);
  const bool has_plain_nodes = spares == 0 && masters == 0;
  if (has_plain_nodes && (!guard || creep_ppm != 0)) {
    *this = with_restarts_alone(dice, *this);
    if (!agents && several == 0 && dice.chance(300000)) contend_for_shares(dice, *this);
    if (!agents && dice.chance(250000)) add_callers_that_only_try(dice, *this);
    return;
  }
  // Otherwise the exemptions for scripts and stalled agents would leave much unchecked.
  scripts_per_million = 0;
  if (only_a_minority) return;
  faults_stop -= std::exchange(idle_first, 0us);
  crowd = 0;
  processes = std::clamp(processes, 2, 3);
  actors = std::min(actors, 2);
  calls_per_actor = 20;
  long_migrations = masters > 0;
  if (masters > 0) max_ttl = dice.coin() ? 1s : 3s;
  ttl_high = max_ttl = std::clamp<core::Millis>(max_ttl, 1s, 3s);
  ttl_low = dice.coin() ? ttl_high : ttl_high / 4;
  hold_max = 8s;
  think_max = std::max<Micros>(think_max, 300ms);
  watchdog_per_million = 900000;
  expire_per_million = 300000;
  leases_per_million = 500000;
  if (agents && dice.chance(750000)) {
    pause_every = freeze_every = timer_late_max = 0us;
    preempt_per_million = timer_lost_per_million = 0;
  }
  if (dice.coin()) outage_max = std::min<Micros>(outage_max, 300ms);
  nodes_in_step = nodes_in_step || fenced_per_million > 0;
  if (has_plain_nodes) lose_data(dice, *this);
}

}  // namespace redlock::sim
