// Faults against which even the guard cannot protect are not simulated. docs/internals/simulation.md lists
// them.
#include "tests/model/sim/faults.h"

#include <algorithm>
#include <string_view>

namespace redlock::sim {

using namespace std::chrono_literals;
using core::Micros;

struct Faults::Kind {
  std::string_view name;
  Micros Swarm::*every;
  void (Faults::*happen)();
};

const Faults::Kind Faults::kKinds[] = {{"cut", &Swarm::cut_every, &Faults::cut},
                                       {"partition", &Swarm::partition_every, &Faults::partition},
                                       {"crash", &Swarm::crash_every, &Faults::crash},
                                       {"stall", &Swarm::stall_every, &Faults::stall},
                                       {"pause", &Swarm::pause_every, &Faults::pause},
                                       {"death", &Swarm::death_every, &Faults::death},
                                       {"save", &Swarm::save_every, &Faults::save},
                                       {"forget", &Swarm::forget_every, &Faults::forget},
                                       {"power", &Swarm::power_every, &Faults::power_failure},
                                       {"demote", &Swarm::demote_every, &Faults::demote},
                                       {"attach", &Swarm::attach_every, &Faults::attach},
                                       {"evict", &Swarm::evict_every, &Faults::evict},
                                       {"step", &Swarm::step_every, &Faults::step},
                                       {"slew", &Swarm::slew_every, &Faults::slew},
                                       {"slow", &Swarm::slow_every, &Faults::slow},
                                       {"freeze", &Swarm::freeze_every, &Faults::freeze},
                                       {"hush", &Swarm::unsubscribe_every, &Faults::end_subscriptions},
                                       {"silence", &Swarm::silence_every, &Faults::silence},
                                       {"lag", &Swarm::lag_every, &Faults::lag}};

void Faults::plan() {
  for (const auto& kind : kKinds)
    if (world_.swarm.*kind.every > 0us) repeat(kind, 0);
  creep();
  lose_minority();
}

void Faults::repeat(const Kind& kind, std::uint64_t nth) {
  const auto which = static_cast<std::uint64_t>(&kind - kKinds) + 1;
  Dice luck = world_.dice_for(World::Luck::fault, which, nth);
  const auto wait = luck.between(1us, world_.swarm.*kind.every * 2);
  world_.queue.after(wait, [this, &kind, nth, luck] {
    if (world_.calm()) return;
    std::string id = std::string(kind.name) + "." + std::to_string(nth);
    // In a rolling restart, a node's faults begin in the first moments of its turn.
    const Swarm& swarm = world_.swarm;
    const bool has_turn =
        !swarm.rolls || kind.name == "death" || world_.queue.now() % swarm.roll_time() < 200ms;
    if (has_turn && swarm.happens(id)) {
      dice_ = luck;
      (this->*kind.happen)();
      happened_.push_back(std::move(id));
    }
    repeat(kind, nth + 1);
  });
}

Micros Faults::outage() {
  const auto left = world_.swarm.faults_stop - world_.queue.now();
  return std::min(dice_.skewed(world_.swarm.outage_max), std::max(left, Micros{1}));
}

Server& Faults::any_server() {
  const Swarm& swarm = world_.swarm;
  if (swarm.rolls)
    return *servers_[static_cast<std::size_t>(world_.queue.now() / swarm.roll_time()) % servers_.size()];
  return *servers_[dice_.below(swarm.only_a_minority ? std::max<std::size_t>(servers_.size() / 2, 1)
                                                     : servers_.size())];
}

void Faults::cut() {
  const auto open = any_server().connections();
  if (!open.empty()) open[dice_.below(open.size())]->sever(false);
}
void Faults::partition() {
  const auto place = dice_.below(static_cast<std::size_t>(world_.swarm.nodes));
  const bool out = dice_.coin();
  const auto until = world_.queue.now() + outage();
  auto& process = any_process();
  const int node = static_cast<int>(place);
  world_.trace(world_.queue.now(), process.name(), "cut off from node", process.list()[place],
               out ? "there" : "both ways or back");
  process.partition(node, until, out, !out || dice_.coin());
}
void Faults::crash() {
  any_server().crash(outage(), Server::Memory::kept);
}
void Faults::stall() {
  any_server().stop(outage());
}
void Faults::pause() {
  any_process().pause(outage());
}
void Faults::death() {
  Process& process = any_process();
  if (world_.swarm.only_a_minority && !process.alive()) return;
  process.die();
  if (world_.swarm.only_a_minority) return replace_after(dice_.skewed(50ms));
  if (dice_.chance(800000)) replace_after(dice_.skewed(1s));
}
// Starts a new process after `delay`. If a node's clock was stepped, the node may have dropped keys too
// early. A process detects the step only if it read the clock before. A new process never did, and would
// count the node's votes. So first wait until another process makes the node settle, or until all older keys
// have expired.
void Faults::replace_after(Micros delay) {
  world_.queue.after(delay, [this] {
    if (world_.calm()) return;
    const bool unseen = std::any_of(servers_.begin(), servers_.end(),
                                    [](const auto& server) { return server->stepped_unseen(); });
    if (unseen) return replace_after(100ms);
    add_process_();
  });
}

// ---- faults that the protocol survives only with the guard
void Faults::save() {
  any_server().save();
}
void Faults::forget() {
  auto& server = any_server();
  switch (dice_.below(3)) {
    case 0:
      return server.crash(outage(), Server::Memory::old);
    case 1:
      return server.crash(outage(), Server::Memory::none);
    default:
      return server.flush();
  }
}
void Faults::power_failure() {
  if (world_.swarm.keeps_leases) return restart_all();
  const auto memory = world_.swarm.is_durable ? Server::Memory::kept : Server::Memory::none;
  for (auto& server : servers_)
    if (!world_.swarm.is_durable || dice_.chance(850000)) server->crash(outage(), memory);
}
// The holders get time for one extension between two restarts.
void Faults::restart_all() {
  if (world_.queue.now() < next_restart_) return;
  next_restart_ = world_.queue.now() + world_.swarm.outage_max + 4s;
  const bool has_backup = dice_.chance(300000);
  for (auto& server : servers_) {
    if (has_backup) server->back_up();
    server->crash(dice_.between(1ms, world_.swarm.outage_max),
                  has_backup ? Server::Memory::kept : Server::Memory::none);
  }
}
void Faults::demote() {
  auto* const source = dice_.chance(200000) ? &any_server() : nullptr;
  any_server().demote(outage(), source);
}
void Faults::attach() {
  any_server().attach_replica();
}
void Faults::evict() {
  if (!world_.swarm.is_volatile) return any_server().evict_for(outage());
  if (dice_.coin()) return any_server().evict_and_reset();
  for (auto& server : servers_) server->evict_and_reset();
}
void Faults::slew() {
  any_server().slew_clock(dice_.between(world_.swarm.node_ppm_low, world_.swarm.node_ppm_high));
}
void Faults::creep() {
  if (world_.swarm.creep_ppm == 0) return;
  for (auto& server : servers_) {
    server->slew_clock(world_.swarm.creep_ppm);
    world_.queue.at(world_.swarm.faults_stop, [&server] { server->slew_clock(0); });
  }
}
void Faults::slow() {
  any_server().slow_down(outage(), dice_.skewed(300ms));
}
void Faults::freeze() {
  any_process().freeze(outage());
}

// Ends a process's subscription to hand-over messages, on one node or on all.
void Faults::end_subscriptions() {
  const auto open = any_process().subscriptions();
  if (open.empty()) return;
  if (dice_.coin()) return open[dice_.below(open.size())]->sever(false);
  for (const auto& subscription : open) subscription->sever(false);
}

// Lets one connection fall silent: it stays open, but the process gets no more answers. Its requests may
// still reach the server. At random, all connections of the process fall silent, as if a NAT had forgotten
// them.
void Faults::silence() {
  const auto open = any_server().connections();
  if (open.empty()) return;
  const auto& chosen = open[dice_.below(open.size())];
  if (dice_.coin()) return chosen->fall_silent();
  for (auto& server : servers_)
    for (const auto& connection : server->connections())
      if (connection->process() == chosen->process()) connection->fall_silent();
}

// The largest minority hangs or dies for the rest of the run, perhaps before any client has connected.
void Faults::lose_minority() {
  const Swarm& swarm = world_.swarm;
  if (swarm.minority == Swarm::Minority::healthy) return;
  const Micros from = dice_.skewed(swarm.faults_stop / 2);
  world_.queue.at(from, [this, &swarm, left = swarm.faults_stop - from] {
    for (std::size_t i = 0; i < (servers_.size() - 1) / 2; ++i)
      swarm.minority == Swarm::Minority::hung ? servers_[i]->stop(left)
                                              : servers_[i]->crash(left, Server::Memory::kept);
  });
}

// One episode in which replies take up to `lag_max`. No request lives to see the next one.
void Faults::lag() {
  const Swarm& swarm = world_.swarm;
  const Micros now = world_.queue.now();
  if (now < next_lag_) return;
  const Micros longest = swarm.lag_max - swarm.delay_max * 2 - swarm.reconnect_max - 5ms;
  const Micros by = dice_.coin() ? longest : dice_.between(50ms, longest);
  Micros lasts = std::min(dice_.between(by, Micros{swarm.max_ttl} * 5), swarm.faults_stop - now);
  switch (dice_.below(4)) {
    case 0:
      world_.trace(now, "the network lags by us", by.count());
      world_.lag = by / 2;
      world_.queue.after(lasts, [this] { world_.lag = 0us; });
      break;
    case 1:
      for (auto& server : servers_)
        if (dice_.chance(700000)) server->slow_down(lasts, dice_.coin() ? by : dice_.between(1us, by));
      break;
    case 2:
      lasts = std::min(lasts, by);
      for (std::size_t i = swarm.minority == Swarm::Minority::healthy ? 0 : (servers_.size() - 1) / 2;
           i < servers_.size(); ++i)
        servers_[i]->stop(dice_.coin() ? lasts : dice_.between(1us, lasts));
      break;
    default:
      // As in a serverless function: the process finds its connections closed when it runs again.
      lasts = by / 4;
      Process& frozen = any_process();
      frozen.pause(lasts);
      for (auto& server : servers_)
        for (const auto& connection : server->connections())
          if (connection->process() == frozen.id()) connection->sever(false);
  }
  next_lag_ = now + lasts + swarm.lag_max;
}

// Steps a node's clock, in a way that every process can detect. A process detects a step by its earlier
// readings of the clock. So all processes must have read the clock before the step. A step forward must also
// be longer than any answer can be late. Otherwise it looks like a late answer.
//
// The next step of this clock waits until the node settles and all processes have read the clock again.
// Otherwise the second step could undo the first one before anybody detects it. docs/internals/simulation.md
// lists the cases that are left out in this way.
void Faults::step() {
  auto& server = any_server();
  bool known = !server.stepped_unseen();
  for (const auto& p : processes_)
    if (p->alive() && p->uses(server.index()))
      known = known && p->read_clock_of(server.index()) > server.clock_seen_from();
  if (!known) return;
  if (world_.swarm.in_order()) {
    // Fencing tokens grow only if the nodes' clocks stay close together. A step forward that every process
    // can detect is too long for that. So step each clock only backward, and only once.
    if (server.clock_was_stepped()) return;
    return server.step_clock(-dice_.skewed(world_.swarm.max_apart()));
  }
  const Micros sizes[] = {0s, 2s, 3600s};
  const auto forward = world_.swarm.longest_answer() + dice_.skewed(5s) + dice_.pick(sizes);
  server.step_clock(dice_.chance(700000) ? forward : -dice_.skewed(8s));
}

}  // namespace redlock::sim
