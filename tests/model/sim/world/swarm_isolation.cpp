// The properties of runs with misconfigured clients, a bad node and an operator. See
// isolation/troublemakers.h.
#include <algorithm>

#include "tests/model/sim/world/random.h"
#include "tests/model/sim/world/swarm.h"

namespace redlock::sim {

using namespace std::chrono_literals;
using core::Micros;

namespace {

void remove_node_faults(Swarm& s) {
  s.crash_every = s.forget_every = s.demote_every = s.attach_every = s.evict_every = s.save_every = 0us;
  s.refusal_per_million = 0;
}

void remove_network_and_process_faults(Swarm& s) {
  s.cut_every = s.silence_every = s.partition_every = s.stall_every = s.pause_every = s.death_every = 0us;
  s.slow_every = s.late_max = s.outage_max = s.timer_lost_max = 0us;
  s.preempt_per_million = s.timer_lost_per_million = 0;
  s.delay_max = std::min(s.delay_max, Micros{2ms});
  s.delay_min = std::min(s.delay_min, s.delay_max / 2);
  s.hand_over_max = 1ms;
  s.backlog = 1000;
}

}  // namespace

void Swarm::use_isolation(std::uint64_t seed) {
  use_lists(seed);
  Dice dice(seed ^ 0x1501A7E0ULL);
  trouble = static_cast<Trouble>(dice.between(1, static_cast<int>(Trouble::reconfiguration)));
  background = static_cast<Background>(dice.below(3));
  // Leases rely on the nodes' clocks, so a wrong one is survived only if clients are in touch and notice it
  // in time.
  if (trouble == Trouble::node_clock) background = Background::none;
  if (trouble == Trouble::node_clock) fenced_per_million = 0;
  const bool nodes_are_fine = trouble == Trouble::client_settings || trouble == Trouble::client_clock;
  if (!nodes_are_fine || background != Background::network) replace_every = 0us;
  if (background != Background::all) remove_node_faults(*this);
  if (background == Background::none) remove_network_and_process_faults(*this);
  // Old clients can mark a node that forgets its new mark, and win with it and the nodes that were left
  // running.
  if (trouble == Trouble::reconfiguration) forget_every = demote_every = evict_every = 0us;
  step_every = slew_every = freeze_every = idle_first = 0us;
  spares = 2;
  processes = std::min(processes, 3);
  actors = std::min(actors, 2);
  names = std::min(names, 2);
  max_ttl = std::max(max_ttl, 1200ms);
  faults_stop = dice.between(Micros{3s}, 6s);
  // Few calls, spread over the whole run.
  think_max = 1s;
  calls_per_actor = 20;
}

void Swarm::use_trouble_alone(std::uint64_t seed, Trouble only) {
  use_isolation(seed);
  trouble = only;
  background = Background::none;
  replace_every = 0us;
  initialised = true;
  remove_node_faults(*this);
  remove_network_and_process_faults(*this);
}

}  // namespace redlock::sim
