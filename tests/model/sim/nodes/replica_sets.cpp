#include "tests/model/sim/nodes/replica_sets.h"

#include <algorithm>
#include <numeric>

namespace redlock::sim {

using namespace std::chrono_literals;
using core::Micros;

ReplicaSets::ReplicaSets(World& world, std::vector<std::unique_ptr<Server>>& servers)
    : world_(world), servers_(servers), dice_(world.dice_for(World::Luck::replicas, 0)) {}

void ReplicaSets::begin() {
  const Swarm& swarm = world_.swarm;
  for (int node = 0; node < swarm.nodes; ++node) {
    nodes_.push_back({node, node, std::nullopt});
    for (int i = 0; i < swarm.sentinels; ++i)
      state(node).sentinels.push_back({node, true, dice_.chance(200000)});
    at(node).replicas().attach(draw_round_trips());
    at(swarm.nodes + node).become_replica();
    at(stranger(node)).flush();
    if (swarm.replication == Swarm::Replication::healthy) begin_healthy(node);
  }
  if (swarm.replication == Swarm::Replication::healthy) return;
  plan_failovers();
  if (swarm.sentinels > 0 && swarm.replication == Swarm::Replication::failing) disturb_sentinels();
  world_.queue.at(swarm.faults_stop + 1us, [this] { end_faults(); });  // after the last promotion
}

std::vector<Micros> ReplicaSets::draw_round_trips() {
  const Micros scales[] = {200us, 200us, 10ms, 300ms, world_.swarm.replica_round_trip_max};
  const Micros scale = std::min(dice_.pick(scales), world_.swarm.replica_round_trip_max);
  std::vector<Micros> round_trips(static_cast<std::size_t>(dice_.between(1, 3)));
  for (Micros& round_trip : round_trips) round_trip = dice_.between(scale / 2, scale);
  return round_trips;
}

// A server that has won a tie gets no exemption, so only nodes without a tie need one.
void ReplicaSets::begin_healthy(int node) {
  Server& master = at(node);
  std::vector<Sentinel>& sentinels = state(node).sentinels;
  if (sentinels.size() == 3 && dice_.coin()) {
    const std::size_t down = dice_.below(3);
    sentinels[down].answers = false;
    Sentinel& odd = sentinels[(down + 1 + dice_.below(2)) % 3];
    const int named[] = {node, stranger(node), world_.swarm.nodes + node};
    odd = {dice_.pick(named), true, true};
    return;
  }
  master.denies_wait = dice_.chance(150000);
  master.replicas().are_hidden = dice_.chance(150000);
  if (dice_.coin())
    world_.queue.after(dice_.skewed(world_.swarm.faults_stop),
                       [&master, time = dice_.between(1s, 30s)] { master.replicas().load(time); });
}

Micros ReplicaSets::until_calm(Micros time) const {
  return std::clamp(world_.swarm.faults_stop - world_.queue.now(), 0us, time);
}

// ---- failovers

// One node fails over, or all at once: only a majority of them can give a lock twice.
void ReplicaSets::plan_failovers() {
  world_.queue.after(dice_.between(1us, world_.swarm.failover_every * 2), [this] {
    if (world_.calm()) return;
    const int only = dice_.chance(200000) ? static_cast<int>(dice_.below(nodes_.size())) : -1;
    const Dice common = dice_;
    const bool is_alike = dice_.coin();
    const bool is_planned = world_.swarm.replication == Swarm::Replication::planned;
    for (int node = 0; node < world_.swarm.nodes; ++node) {
      if (is_alike) dice_ = common;
      if (only < 0 || node == only) is_planned ? fail_over_as_planned(node) : fail_over(node);
    }
    if (!is_planned) plan_failovers();
  });
}

void ReplicaSets::fail_over(int node) {
  const Swarm& swarm = world_.swarm;
  const int old = state(node).master;
  const int successor = (old + swarm.nodes) % (2 * swarm.nodes);
  const Micros leave_after = until_calm(dice_.between(0us, 2500ms));
  const Micros promote_after = until_calm(leave_after + dice_.skewed(2s));
  const Micros quarantine = swarm.max_ttl + swarm.grace;
  const Micros hang = until_calm(dice_.chance(850000) ? dice_.between(0us, 2 * quarantine) : 0us);
  const Micros demote_after = std::max(promote_after, hang) + dice_.between(0us, 2 * quarantine);
  const bool cut_off = dice_.coin();
  if (std::exchange(state(node).is_failing_over, true)) return;
  world_.trace(world_.queue.now(), "node", node, "fails over from server", old, cut_off ? "(cut off)" : "");
  if (dice_.chance(200000)) at(old).replicas().load(dice_.between(1s, 30s));
  if (hang > 0us) at(old).stop(hang);
  world_.queue.after(leave_after, [=, this] { at(old).replicas().leave(cut_off); });
  world_.queue.after(promote_after, [=, this] { promote(node, successor); });
  // After the last failover, the former master may run for ever. Clients must leave it all the same.
  if (until_calm(demote_after) == demote_after) world_.queue.after(demote_after, [=, this] { demote(node); });
}

// The master keeps its other replicas for up to a second after the promotion, so it grants locks that its
// successor lacks.
void ReplicaSets::fail_over_as_planned(int node) {
  world_.trace(world_.queue.now(), "node", node, "fails over as planned");
  promote(node, world_.swarm.nodes + node);
  world_.queue.after(dice_.between(0us, 1100ms), [=, this] { at(node).replicas().leave(false); });
  world_.queue.after(8s, [=, this] { demote(node); });
}

// The successor refuses writes until a replica follows it.
void ReplicaSets::promote(int node, int successor) {
  Node& now = state(node);
  const bool is_planned = world_.swarm.replication == Swarm::Replication::planned;
  at(successor).replace(at(now.master), !is_planned && dice_.coin());
  at(successor).replicas().attach({});
  now.former = std::exchange(now.master, successor);
  now.is_split = !world_.swarm.replicas_keep_leases() && dice_.chance(700000);
  const auto soon = [this, node, successor](const std::function<void(Node&)>& change) {
    world_.queue.after(until_calm(dice_.skewed(3s)), [this, node, successor, change] {
      if (state(node).master == successor) change(state(node));
    });
  };
  soon([this](Node& later) { at(later.master).replicas().attach(draw_round_trips()); });
  soon([](Node& later) { later.named = later.master; });
  for (std::size_t i = 0; i < now.sentinels.size(); ++i)
    if (is_planned || dice_.chance(700000))
      soon([i](Node& later) { later.sentinels[i].names = later.master; });
}

// The next failover waits until the successor has its replicas.
void ReplicaSets::demote(int node) {
  at(*std::exchange(state(node).former, std::nullopt)).become_replica();
  world_.queue.after(3s, [this, node] { state(node).is_failing_over = false; });
}

void ReplicaSets::end_faults() {
  for (Node& node : nodes_)
    for (Sentinel& sentinel : node.sentinels) sentinel = {node.master, true, sentinel.uses_host_names};
}

void ReplicaSets::excuse_unreachable_keys() {
  for (int server = 0; server < std::ssize(servers_) && !nodes_.empty(); ++server)
    if (state(server % world_.swarm.nodes).master != server) at(server).note_later_ends();
}

int ReplicaSets::resolve(int node, int process) const {
  const Node& now = nodes_[static_cast<std::size_t>(node)];
  return now.former && now.is_split && !world_.calm() && process % 2 == 1 ? *now.former : now.named;
}

// ---- Sentinels

void ReplicaSets::disturb_sentinels() {
  world_.queue.after(dice_.between(1us, 12s), [this] {
    if (world_.calm()) return;
    const int node = static_cast<int>(dice_.below(nodes_.size()));
    Node& now = state(node);
    for (Sentinel& sentinel : now.sentinels) {
      if (dice_.chance(300000)) continue;
      const auto misled = std::ranges::count(now.sentinels, stranger(node), &Sentinel::names);
      const int stale = 2 * (misled + 1) <= std::ssize(now.sentinels) ? stranger(node) : now.master;
      const int named[] = {now.master, now.master, now.former.value_or(stale), stale};
      sentinel.names = dice_.pick(named);
      sentinel.answers = dice_.chance(600000);
    }
    disturb_sentinels();
  });
}

// A client that is sent to another server cannot reach its keys on the master.
std::optional<redis::SentinelPoll::Choice> ReplicaSets::poll(int node, bool needs_majority, Dice& dice) {
  auto choice = choose(node, needs_majority, dice);
  if (choice && server_at(choice->address) != state(node).master) at(state(node).master).note_later_ends();
  return choice;
}

// A Sentinel that hangs looks like one that is down. The others answer in any order.
std::optional<redis::SentinelPoll::Choice> ReplicaSets::choose(int node, bool needs_majority, Dice& dice) {
  const std::vector<Sentinel>& sentinels = state(node).sentinels;
  redis::SentinelPoll poll(sentinels.size());
  const std::size_t first = dice.below(sentinels.size());
  for (std::size_t i = 0; i < sentinels.size() && !poll.is_decided(needs_majority); ++i) {
    const std::size_t position = (first + i) % sentinels.size();
    const Sentinel& sentinel = sentinels[position];
    const char* const host = sentinel.uses_host_names ? "host" : "10.0.0.1";
    if (sentinel.answers) poll.add(position, {host, static_cast<std::uint16_t>(sentinel.names)});
  }
  if (poll.is_decided(needs_majority)) return poll.choice();
  for (const NodeUrl::Endpoint& address : poll.disputed()) {
    Server& server = at(server_at(address));
    if (server.state() != Server::State::up || server.demoted()) continue;
    const core::Verification found = server.introduce();
    poll.describe(address, {found.server, redis::SentinelPoll::may_win_tie(found.reading, "sim")});
  }
  return poll.choice();
}

}  // namespace redlock::sim
