// Draws the properties of a seed, from which a simulated run follows. The ranges are wide on purpose.
// Comments give the reasons for their limits.
#include "tests/model/sim/world/swarm.h"

#include <sstream>

#include "tests/model/sim/world/enum_name.h"
#include "tests/model/sim/world/random.h"

namespace redlock::sim {

using namespace std::chrono_literals;
using core::Micros;
using core::Millis;

namespace {

Micros sometimes(Dice& dice, Micros low, Micros high) {
  return dice.coin() ? dice.between(low, high) : Micros{0};
}

void draw_network(Dice& dice, Swarm& s) {
  // From loopback to a bad wide-area network. The longest delay exceeds the shortest node timeout, 50 ms, so
  // that requests time out.
  const Micros delays[] = {100us, 500us, 2ms, 10ms, 40ms, 150ms};
  s.delay_max = dice.pick(delays);
  s.delay_min = dice.between(Micros{10}, s.delay_max / 2 + 10us);
  s.reconnect_max = dice.between(Micros{1ms}, 500ms);
  s.hand_over_max = dice.coin() ? Micros{1ms} : dice.between(Micros{1ms}, 3s);
  s.late_max = sometimes(dice, 1ms, 2s);
  s.kill_leftovers = dice.coin();
  s.refused_fails_fast = dice.coin();
  s.connect_timeout = Millis{dice.between(100, 1000)};
  s.backlog = dice.chance(150000) ? static_cast<int>(dice.between(1, 4)) : 1000;
}

void draw_faults(Dice& dice, Swarm& s) {
  if (dice.chance(150000)) return;  // some runs have no faults, to test plain contention
  s.cut_every = sometimes(dice, 50ms, 3s);
  s.partition_every = sometimes(dice, 200ms, 4s);
  s.crash_every = sometimes(dice, 200ms, 4s);
  s.stall_every = sometimes(dice, 200ms, 4s);
  s.pause_every = sometimes(dice, 100ms, 3s);
  s.death_every = dice.chance(300000) ? dice.between(Micros{500ms}, 5s) : 0us;
  const Micros outages[] = {50ms, 300ms, 1s, 4s};
  s.outage_max = dice.pick(outages);
  s.refusal_per_million = dice.chance(250000) ? static_cast<std::uint32_t>(dice.between(1000, 200000)) : 0;
  s.preempt_per_million = dice.coin() ? static_cast<std::uint32_t>(dice.between(100, 30000)) : 0;
  s.preempt_max = dice.between(Micros{1ms}, 500ms);
}

void draw_clocks(Dice& dice, Swarm& s) {
  // The clocks of holder and node may differ by 1 % during a lease. The worst case is an error of 0.5 % on
  // each side, in opposite directions.
  constexpr std::int64_t kMax = 4950;
  switch (dice.below(4)) {
    case 0:
      break;
    case 1:  // slow holders and fast nodes: keys expire early for their holders
      s.client_ppm_low = s.client_ppm_high = -kMax;
      s.node_ppm_low = s.node_ppm_high = kMax;
      break;
    default:
      s.client_ppm_low = s.node_ppm_low = -kMax;
      s.client_ppm_high = s.node_ppm_high = kMax;
  }
}

// All nodes' clocks drift away from true time. They drift so slowly that a client does not notice it between
// one reading of a clock and the next. But the leases are long. Before they end, the clocks of holder and
// nodes differ by more than the protocol allows. So the guard must notice the drift over many readings.
void draw_creep(Dice& dice, Swarm& s) {
  s = Swarm();
  s.nodes = 3;
  s.processes = s.actors = 2;
  s.faults_stop = 16s;
  s.delay_min = 9ms;
  s.delay_max = 10ms;
  s.reconnect_max = s.hand_over_max = 1ms;
  s.backlog = 1000;
  s.ttl_low = s.ttl_high = s.max_ttl = 10s;
  s.watchdog_per_million = s.try_per_million = 0;
  s.expire_per_million = 1000000;
  s.think_max = 20ms;
  s.hold_max = 1ms;
  s.guard = true;
  s.creep_ppm = dice.between(14000, 16000);
}

// The guard treats a node's clock as wrong if its rate differs from the others' by more than 0.1 %. So with
// the guard, all clocks stay within that limit.
constexpr std::int64_t kMaxPpm = 450;

void draw_guard(Dice& dice, Swarm& s) {
  s.guard = dice.chance(750000);
  if (!s.guard) return;
  if (dice.chance(20000)) {
    s.fenced_per_million = 0;
    return draw_creep(dice, s);
  }
  s.initialised = dice.chance(800000);
  s.max_ttl = dice.coin() ? s.ttl_high : s.ttl_high + Millis{dice.between(0, 2000)};
  // Fencing tokens grow only if the nodes' clocks differ by less than max_ttl/4. If max_ttl is short, the
  // clocks may differ by more at the end of a run. So use no fencing tokens then.
  if (s.max_ttl < 1s) s.fenced_per_million = 0;
  s.grace = dice.chance(800000) ? Millis{0} : Millis{dice.between(1, 500)};
  s.faults_stop += std::min(Micros{s.max_ttl} * 2, 4000000us);
  for (auto* ppm : {&s.client_ppm_low, &s.client_ppm_high, &s.node_ppm_low, &s.node_ppm_high})
    *ppm = std::clamp(*ppm, -kMaxPpm, kMaxPpm);
  const auto rarely = [&](std::uint32_t chance, Micros low, Micros high) {
    return dice.chance(chance) ? dice.between(low, high) : 0us;
  };
  s.save_every = dice.between(Micros{50ms}, 3s);
  s.timer_lost_per_million = dice.chance(150000) ? static_cast<std::uint32_t>(dice.between(1000, 50000)) : 0;
  s.timer_lost_max = s.timer_lost_per_million > 0 ? 2s : 0us;
  s.slow_every = rarely(200000, 300ms, 4s);
  s.split_per_million = dice.coin() ? static_cast<std::uint32_t>(dice.between(10000, 500000)) : 0;
  s.attach_every = rarely(200000, 100ms, 4s);
  if (dice.chance(100000)) return;
  // A node that has lost a fencing counter starts again near the time of its own clock. So tokens grow only
  // if the nodes' clocks are close together.
  s.nodes_in_step = s.nodes_in_step || s.fenced_per_million > 0;
  s.forget_every = rarely(500000, 200ms, 4s);
  s.power_every = rarely(250000, 500ms, 5s);
  s.demote_every = rarely(300000, 200ms, 4s);
  s.evict_every = rarely(250000, 200ms, 3s);
  s.step_every = rarely(350000, 100ms, 4s);
  s.slew_every = rarely(250000, 100ms, 2s);
  s.freeze_every = rarely(250000, 300ms, 5s);
}

void draw_callers(Dice& dice, Swarm& s) {
  const Millis ttls[] = {60ms, 200ms, 1s, 3s, 10s};
  s.ttl_high = dice.pick(ttls);
  s.ttl_low = dice.coin() ? s.ttl_high : Millis{dice.between(20, s.ttl_high.count())};
  const std::uint32_t shares[] = {0, 100000, 500000, 900000, 1000000};
  s.watchdog_per_million = dice.pick(shares);
  s.try_per_million = dice.pick(shares);
  s.expire_per_million = dice.coin() ? 0 : static_cast<std::uint32_t>(dice.between(50000, 800000));
  s.detach_per_million = dice.chance(200000) ? 100000 : 0;
  s.cancel_per_million = dice.coin() ? 0 : static_cast<std::uint32_t>(dice.between(50000, 500000));
  s.max_hold_per_million = dice.chance(300000) ? 300000 : 0;
  if (dice.coin()) {
    s.fenced_per_million = dice.coin() ? 1000000 : 300000;
    // A node refuses a fencing counter that is too far ahead of its clock. If half of the nodes are more than
    // max_ttl behind the others, no majority stores the same counter. No call would get a fencing token then.
    // Only an even number of nodes has two halves, so keep the clocks close together in that case.
    s.nodes_in_step = s.nodes % 2 == 0 || dice.chance(700000);
  }
  const Micros thinks[] = {1ms, 20ms, 300ms, 1s};
  s.think_max = dice.pick(thinks);
  s.hold_max =
      dice.coin() ? dice.between(Micros{1ms}, Micros{s.ttl_high} * 2) : dice.between(Micros{100us}, 50ms);
}

// The wait queue has its own random numbers, so that using it does not change the other properties of the
// seed.
void draw_wait_queue(Dice dice, Swarm& s) {
  s.wait_queue = dice.chance(600000);
  if (!s.wait_queue || s.creep_ppm != 0) return;
  const std::uint32_t shares[] = {0, 0, 300000};
  s.queue_off_per_million = dice.pick(shares);
  const Micros subscribe[] = {1ms, 50ms, 2s};
  s.subscribe_max = dice.pick(subscribe);
  const Micros late[] = {0us, 0us, 1ms, 50ms, 1s};
  s.hand_over_late_max = dice.pick(late);
  s.hand_over_twice_per_million = dice.chance(300000) ? 200000 : 0;
  s.unsubscribe_every = sometimes(dice, 100ms, 3s);
  if (dice.chance(60000)) {
    s.crowd = static_cast<int>(dice.between(12, 30));
  } else if (dice.chance(200000)) {
    s.crowd = static_cast<int>(dice.between(2, 8));
  }
  const Micros holds[] = {100us, 2ms, 20ms};
  s.crowd_hold = dice.pick(holds);
}

void draw_short_queue(Dice dice, Swarm& s) {
  if (s.wait_queue && dice.chance(300000)) s.queue_entries = static_cast<std::size_t>(dice.between(1, 4));
}

void draw_silence(Dice dice, Swarm& s) {
  if (s.cut_every == 0us || s.creep_ppm != 0) return;
  s.silence_every = dice.chance(400000) ? dice.between(100ms, 4s) : 0us;
}

void draw_min_hold(Dice dice, Swarm& s) {
  if (s.creep_ppm != 0 || !dice.chance(250000)) return;
  s.min_hold_per_million = dice.coin() ? 100000 : 600000;
}

void draw_sharing(Dice dice, Swarm& s) {
  if (!dice.chance(400000)) return;
  const std::uint32_t shares[] = {300000, 800000, 1000000};
  s.share_per_million = dice.pick(shares);
  s.permits = dice.coin() ? 0 : static_cast<int>(dice.between(1, 4));
  s.permits_vary = dice.chance(300000);
  s.some_never_reserve = dice.chance(400000);
}

// After hours without a call, the clients know the nodes' clocks only as well as they have read them
// meanwhile. The clocks drift apart, too far for fencing tokens.
void draw_idle(Dice dice, Swarm& s) {
  if (!s.guard || s.creep_ppm != 0 || s.fenced_per_million > 0 || !dice.chance(60000)) return;
  s.idle_first = dice.between(Micros{1h}, Micros{3h});
  // With short outages, short steps of a clock are faults, too: see longest_answer().
  s.outage_max = std::min(s.outage_max, Micros{100ms});
  s.preempt_max = std::min(s.preempt_max, Micros{10ms});
  if (dice.coin()) s.step_every = dice.between(Micros{100ms}, 1s);
  s.faults_stop += s.idle_first;
}

}  // namespace

Swarm Swarm::draw(std::uint64_t seed) {
  Dice dice(seed ^ 0x5EED0F5A11ULL);
  Swarm s;
  const int sizes[] = {3, 3, 3, 5, 5, 1, 2, 4, 7};
  s.nodes = dice.pick(sizes);
  s.processes = static_cast<int>(dice.between(1, 4));
  s.actors = static_cast<int>(dice.between(1, 3));
  s.names = dice.coin() ? 1 : static_cast<int>(dice.between(1, 4));
  s.faults_stop = dice.between(Micros{1s}, 8s);
  s.timer_late_max = dice.coin() ? 0us : dice.between(Micros{1us}, 3ms);
  draw_network(dice, s);
  draw_faults(dice, s);
  draw_clocks(dice, s);
  draw_callers(dice, s);
  draw_guard(dice, s);
  draw_wait_queue(Dice(seed ^ 0x11E0F3A17E85ULL), s);
  draw_short_queue(Dice(seed ^ 0x5407C0E0EULL), s);
  draw_min_hold(Dice(seed ^ 0x317401DULL), s);
  draw_silence(Dice(seed ^ 0x51E9CEB0DEADULL), s);
  draw_sharing(Dice(seed ^ 0x5BA2ED10CCULL), s);
  draw_idle(Dice(seed ^ 0x1D1EC11E575ULL), s);
  return s;
}

// If most nodes forget the list at once, only the clients' own lists remain. So these runs have no such
// fault.
void Swarm::use_lists(std::uint64_t seed) {
  Dice dice(seed ^ 0x115750F9ULL);
  const int sizes[] = {3, 3, 3, 5, 4};  // two lists of two nodes have no majority in common
  nodes = dice.pick(sizes);
  processes = static_cast<int>(dice.between(2, 4));
  spares = static_cast<int>(dice.between(1, 3));
  replace_every = dice.chance(700000) ? dice.between(Micros{100ms}, 3s) : 0us;
  guard = initialised = true;
  power_every = 0us;
  creep_ppm = 0;
  crowd = 0;
  // Short leases, so that a node can be replaced within the run.
  ttl_high = std::min(ttl_high, 1000ms);
  ttl_low = std::min(ttl_low, ttl_high);
  max_ttl = ttl_high + Millis{dice.between(0, 500)};
  if (max_ttl < 1s) fenced_per_million = 0;
  nodes_in_step = fenced_per_million > 0;
  faults_stop = std::max(faults_stop, idle_first + 4s) + Micros{max_ttl} * 3;
  for (auto* ppm : {&client_ppm_low, &client_ppm_high, &node_ppm_low, &node_ppm_high})
    *ppm = std::clamp<std::int64_t>(*ppm, -kMaxPpm, kMaxPpm);
}

std::string Swarm::describe() const {
  std::ostringstream out;
  const auto us = [](Micros d) { return d.count(); };
  out << "nodes=" << nodes << " processes=" << processes << " actors=" << actors << " names=" << names
      << " faults_stop_us=" << us(faults_stop) << " delay_us=" << us(delay_min) << ".." << us(delay_max)
      << " reconnect_us=" << us(reconnect_max) << " notice_us=" << us(hand_over_max)
      << " late_us=" << us(late_max) << " kill_leftovers=" << kill_leftovers
      << " refused_fails_fast=" << refused_fails_fast << " connect_timeout_ms=" << connect_timeout.count()
      << " backlog=" << backlog << " cut_us=" << us(cut_every) << " silence_us=" << us(silence_every)
      << " partition_us=" << us(partition_every) << " crash_us=" << us(crash_every)
      << " stall_us=" << us(stall_every) << " pause_us=" << us(pause_every) << " death_us=" << us(death_every)
      << " outage_us=" << us(outage_max) << " refusal_ppm=" << refusal_per_million
      << " preempt_ppm=" << preempt_per_million << " preempt_us=" << us(preempt_max)
      << " timer_late_us=" << us(timer_late_max) << " client_ppm=" << client_ppm_low << ".."
      << client_ppm_high << " node_ppm=" << node_ppm_low << ".." << node_ppm_high
      << " ttl_ms=" << ttl_low.count() << ".." << ttl_high.count() << " watchdog_ppm=" << watchdog_per_million
      << " try_ppm=" << try_per_million << " trying=" << trying << " expire_ppm=" << expire_per_million
      << " detach_ppm=" << detach_per_million << " cancel_ppm=" << cancel_per_million
      << " max_hold_ppm=" << max_hold_per_million << " min_hold_ppm=" << min_hold_per_million
      << " fenced_ppm=" << fenced_per_million << " nodes_in_step=" << nodes_in_step
      << " think_us=" << us(think_max) << " hold_us=" << us(hold_max) << " guard=" << guard
      << " initialised=" << initialised << " max_ttl_ms=" << max_ttl.count() << " grace_ms=" << grace.count()
      << " save_us=" << us(save_every) << " forget_us=" << us(forget_every) << " power_us=" << us(power_every)
      << " demote_us=" << us(demote_every) << " attach_us=" << us(attach_every)
      << " evict_us=" << us(evict_every) << " step_us=" << us(step_every) << " slew_us=" << us(slew_every)
      << " slow_us=" << us(slow_every) << " freeze_us=" << us(freeze_every) << " creep_ppm=" << creep_ppm
      << " split_ppm=" << split_per_million << " timer_lost_ppm=" << timer_lost_per_million
      << " timer_lost_us=" << us(timer_lost_max) << " line=" << wait_queue
      << " line_entries=" << queue_entries << " line_off_ppm=" << queue_off_per_million
      << " subscribe_us=" << us(subscribe_max) << " notice_late_us=" << us(hand_over_late_max)
      << " notice_twice_ppm=" << hand_over_twice_per_million << " hush_us=" << us(unsubscribe_every)
      << " crowd=" << crowd << " crowd_hold_us=" << us(crowd_hold) << " share_ppm=" << share_per_million
      << " permits=" << permits << " permits_vary=" << permits_vary << " idle_us=" << us(idle_first);
  if (trouble != Trouble::none)
    out << " trouble=" << static_cast<int>(trouble) << " background=" << static_cast<int>(background);
  if (spares > 0) out << " spares=" << spares << " replace_us=" << us(replace_every);
  if (agents)
    out << " native_every=" << native_every << " limit_ppm=" << limit_per_million
        << " foreign_ppm=" << foreign_per_million << " leases_ppm=" << leases_per_million
        << " scripts_ppm=" << scripts_per_million << " reuses_values=" << reuses_values
        << " only_a_minority=" << only_a_minority << " rolls=" << rolls;
  if (libraries)
    out << " use_of_libraries=" << static_cast<int>(use_of_libraries) << " value_type=" << value_type
        << " hears_losses=" << hears_losses;
  if (has_replicas())
    out << " replicas=" << replicas << " replication=" << enum_name(replication)
        << " script=" << enum_name(script) << " minimum=" << has_minimum << " denies_wait=" << denies_wait
        << " denies_client_list=" << denies_client_list << " sentinels=" << sentinels
        << " longer_grace_ms=" << longer_grace.count();
  if (masters > 0)
    out << " masters=" << masters << " named_for_ms=" << named_for.count()
        << " move_us=" << move_every.count();
  if (is_slow())
    out << " lag_us=" << us(lag_every) << " lag_max_us=" << us(lag_max)
        << " minority=" << static_cast<int>(minority);
  if (has_bursts()) out << " burst_us=" << us(burst_every) << " usual_ttl_ms=" << usual_ttl.count();
  if (contest != Contest::none)
    out << " contest=" << static_cast<int>(contest) << " reverses_lists=" << reverses_lists;
  if (is_flood()) out << " service_us=" << service_time.count();
  if (overload) out << " overload=1 strict_order=" << strict_order;
  if (some_never_reserve) out << " some_never_reserve=1";
  if (several > 0) out << " several=" << several << " ring_sections=" << ring_sections;
  return out.str();
}

}  // namespace redlock::sim
