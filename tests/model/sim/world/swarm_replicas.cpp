// The properties of runs in which each node has replicas (nodes/replica_sets.h). The grace and the replicas'
// timers have their real lengths, so these runs are long, and callers are often idle.
#include <algorithm>

#include "tests/model/sim/world/random.h"
#include "tests/model/sim/world/swarm.h"

namespace redlock::sim {

using namespace std::chrono_literals;
using core::Micros;
using core::Millis;

namespace {

// Only what concerns the callers is taken from the drawn swarm.
Swarm with_healthy_network(const Swarm& drawn) {
  Swarm s;
  s.guard = s.refused_fails_fast = s.nodes_in_step = true;
  s.agents = drawn.agents;
  s.native_every = drawn.native_every;
  s.leases_per_million = drawn.leases_per_million;
  s.wait_queue = drawn.wait_queue;
  s.permits = drawn.permits;
  s.share_per_million = drawn.share_per_million;
  s.fenced_per_million = drawn.fenced_per_million;
  s.try_per_million = drawn.try_per_million;
  s.delay_min = 50us;
  s.delay_max = 2ms;
  s.reconnect_max = 300ms;
  s.hand_over_max = s.subscribe_max = 1ms;
  s.backlog = 1000;
  return s;
}

// Servers only fail over, and keep their data.
void add_client_faults(const Swarm& drawn, Swarm& s) {
  for (Micros Swarm::*every : {&Swarm::cut_every, &Swarm::silence_every, &Swarm::partition_every,
                               &Swarm::stall_every, &Swarm::pause_every, &Swarm::freeze_every})
    s.*every = drawn.*every * 8;
  s.outage_max = 15s;
  s.late_max = drawn.late_max;
  s.hand_over_late_max = drawn.hand_over_late_max * 15;
  s.split_per_million = drawn.split_per_million;
}

// Agents change locks all the time. They may doubt their clocks when they find the successor.
void add_busy_agents(const Swarm& drawn, Dice& dice, Swarm& s) {
  s.nodes = dice.chance(750000) ? 1 : 3;
  if (dice.coin()) s.servers_apart = 50ms;
  s.ttl_low = 15s;  // no lock expires while the former master still answers reads
  s.actors = 2;
  s.names = 6;
  s.calls_per_actor = 500;
  s.hold_max = dice.coin() ? 1s : 4s;
  s.limit_per_million = 500000;
  s.foreign_per_million = drawn.foreign_per_million;
  s.expire_per_million = 600000;
}

}  // namespace

// Nothing else fails. Clients need the real max_ttl to find the successor in time.
void Swarm::use_planned_failovers(std::uint64_t seed) {
  Dice dice(seed ^ 0x91A22EDULL);
  Swarm s = with_healthy_network(*this);
  s.replication = Replication::planned;
  s.sentinels = dice.coin() ? 3 : 0;
  s.replica_round_trip_max = 10ms;
  s.grace = 12s;
  s.ttl_low = s.ttl_high = s.max_ttl = 30s;
  s.failover_every = 3s;
  s.faults_stop = 65s;
  s.processes = static_cast<int>(dice.between(2, 3));
  s.think_max = 2s;
  s.nodes = 1;
  s.servers_apart = 9ms;
  if (agents) {
    add_busy_agents(*this, dice, s);
  } else {
    s.wait_queue = false;  // a lock that was just handed over has too short a TTL
    s.hold_max = 60s;
    s.watchdog_per_million = 1000000;
  }
  *this = s;
}

void Swarm::use_replicas(std::uint64_t seed) {
  if (agents ? seed % 4 == 3 : seed % 16 == 15) return use_planned_failovers(seed);
  Dice dice(seed ^ 0x2E911CA5ULL);
  Swarm s = with_healthy_network(*this);
  s.nodes = dice.chance(750000) ? 1 : 3;
  s.processes = static_cast<int>(dice.between(2, 4));
  s.actors = 1;
  const int listed[] = {0, 0, 0, 0, 2, 3, 3, 3, 5};
  s.sentinels = dice.pick(listed);
  s.grace = dice.chance(750000) ? 12s : 8s;
  s.faults_stop = dice.between(Micros{40s}, 70s);
  const Micros thinks[] = {1s, 5s, 20s};
  s.think_max = dice.pick(thinks);
  s.hold_max = dice.coin() ? 2s : 30s;
  s.watchdog_per_million = 1000000;
  s.ttl_low = s.ttl_high = s.max_ttl = 3s;
  s.replica_round_trip_max = s.agents || s.grace < 12s ? 300ms : 3s;
  if (dice.chance(300000)) {
    s.replication = Replication::healthy;
    s.ttl_low = 200ms;
  } else {
    s.replication = Replication::failing;
    s.failover_every = 10s;
    s.death_every = dice.coin() ? 8s : 0s;
    if (s.grace == 12s && dice.chance(300000)) s.longer_grace = 40s;
    if (dice.coin()) add_client_faults(*this, s);
  }
  *this = s;
}

}  // namespace redlock::sim
