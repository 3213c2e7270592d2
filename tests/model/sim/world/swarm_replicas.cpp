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
  s.starts_with_one_shard = drawn.starts_with_one_shard;
  return s;
}

// Most faults of a server hit one that has no clients.
void add_client_faults(const Swarm& drawn, Swarm& s) {
  for (Micros Swarm::*every : {&Swarm::cut_every, &Swarm::silence_every, &Swarm::partition_every,
                               &Swarm::stall_every, &Swarm::pause_every, &Swarm::freeze_every})
    s.*every = drawn.*every * 8;
  for (Micros Swarm::*every : {&Swarm::cut_every, &Swarm::silence_every}) s.*every /= 2;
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

// Most servers have their default settings, and most users may run all commands.
void draw_servers(Dice& dice, Swarm& s) {
  s.replicas = static_cast<int>(dice.between(1, 4));
  s.has_minimum = dice.chance(200000);
  s.denies_wait = dice.chance(200000);
  s.denies_client_list = dice.chance(300000);
}

void add_healthy_group(bool has_maintenance, Swarm& s) {
  s.replication = Swarm::Replication::healthy;
  s.has_maintenance = has_maintenance;
  if (s.has_maintenance) {
    s.replica_round_trip_max = 10ms;
  } else {
    s.ttl_low = 200ms;
  }
}

void add_client_trouble(const Swarm& drawn, Dice& dice, Swarm& s) {
  s.death_every = dice.coin() ? 8s : 0s;
  if (s.grace == 12s && dice.chance(300000)) s.longer_grace = 40s;
  if (dice.coin()) add_client_faults(drawn, s);
}

// Only a lease that outlasts the grace can be renewed on a successor.
void add_competing_masters(const Swarm& drawn, Dice& dice, Swarm& s) {
  s.replication = Swarm::Replication::competing;
  s.sentinels = 0;
  if (dice.coin()) s.replicas = static_cast<int>(dice.between(s.starts_with_one_shard ? 1 : 0, 2));
  s.has_minimum = s.has_minimum && s.replicas > 0;
  if (dice.coin()) s.ttl_low = s.ttl_high = s.max_ttl = 20s;
  s.faults_stop = (s.max_ttl + s.grace) * 7;
  s.think_max = s.max_ttl * dice.between(1, 2);
  s.hold_max = s.max_ttl * (dice.coin() ? 2 : 10);
  s.calls_per_actor = 300;
  if (dice.chance(300000)) s.servers_apart = 9ms;
  if (dice.chance(300000)) s.client_ppm_high = s.node_ppm_high = 400;
  s.client_ppm_low = s.node_ppm_low = -s.node_ppm_high;
  if (dice.coin()) add_client_trouble(drawn, dice, s);
}

// Holders hold for long, and the others keep trying.
void add_script(Swarm::Script script, Dice& dice, Swarm& s) {
  using enum Swarm::Script;
  s.replication = Swarm::Replication::competing;
  s.script = script;
  s.nodes = 1;
  s.sentinels = 0;
  s.grace = 12s;
  s.has_minimum = false;
  s.replicas = script == false_heir || (script == failback && dice.chance(300000)) ? 1 : 2;
  s.replica_round_trip_max = 10ms;
  const bool has_long_leases = script == late_majority || script == slow_ages || dice.coin();
  if (has_long_leases && script != brief_absence) s.ttl_low = s.ttl_high = s.max_ttl = 20s;
  s.faults_stop = (s.max_ttl + s.grace) * 2 + 20s;
  s.think_max = script == brief_absence ? 200ms : 2000ms;
  s.hold_max = 10min;
  s.calls_per_actor = 300;
  if (script != slow_ages) return;
  s.processes = 1;
  s.think_max = 100us;  // the new client's first call precedes its connection
  s.try_per_million = 0;
}

}  // namespace

// Nothing else fails. Clients need the real max_ttl to find the successor in time.
void Swarm::use_planned_failovers(std::uint64_t seed) {
  Dice dice(seed ^ 0x91A22EDULL);
  Swarm s = with_healthy_network(*this);
  s.replication = Replication::planned;
  s.sentinels = !starts_with_one_shard && dice.coin() ? 3 : 0;
  draw_servers(dice, s);
  if (s.has_minimum || dice.coin()) s.replicas = 2;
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

// The seed's remainder selects the kind of run, so that --stride 32 repeats one.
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
  draw_servers(dice, s);
  if (starts_with_one_shard) {
    s.nodes = 1;
    s.sentinels = 0;
    s.grace = 12s;
  }
  const std::uint64_t kind = seed % 32;
  if (kind < 7) {
    add_script(static_cast<Script>(kind + 1), dice, s);
  } else if (kind < 11) {
    add_healthy_group(kind >= 9, s);
  } else if (kind < 18) {
    s.replication = Replication::failing;
    s.failover_every = 10s;
    add_client_trouble(*this, dice, s);
  } else {
    add_competing_masters(*this, dice, s);
  }
  // The clients of agents keep their locks beyond the end of the faults.
  if (s.agents) s.hold_max = std::min<Micros>(s.hold_max, 30s);
  *this = s;
}

}  // namespace redlock::sim
