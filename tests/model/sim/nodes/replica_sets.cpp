#include "tests/model/sim/nodes/replica_sets.h"

#include <algorithm>
#include <utility>

namespace redlock::sim {

using namespace std::chrono_literals;
using core::Micros;

ReplicaSets::ReplicaSets(World& world, std::vector<std::unique_ptr<Server>>& servers)
    : world_(world), servers_(servers), dice_(world.dice_for(World::Luck::replicas, 0)) {}

void ReplicaSets::begin(const std::function<void()>& add_process) {
  using enum Swarm::Replication;
  const Swarm& swarm = world_.swarm;
  const bool are_alike = dice_.coin();  // only a majority of the nodes can give a lock twice
  for (int node = 0; node < swarm.nodes; ++node) {
    const std::uint64_t luck = are_alike ? 0 : static_cast<std::uint64_t>(node);
    std::vector<Server*> members;
    members.reserve(Group::kServers);
    for (int member = 0; member < Group::kServers; ++member) members.push_back(&at(server_of(node, member)));
    nodes_.push_back(
        {.group = std::make_unique<Group>(world_, members, world_.dice_for(World::Luck::replicas, 1, luck)),
         .master = node,
         .named = node});
    Node& added = nodes_.back();
    for (int i = 0; i < swarm.sentinels; ++i) added.sentinels.push_back({node, true, dice_.chance(200000)});
    added.group->begin(swarm.replicas, swarm.replication != healthy || dice_.coin());
    at(stranger(node)).flush();
    if (swarm.replication == healthy) begin_healthy(node);
    if (swarm.replication != competing) continue;
    added.faults = std::make_unique<GroupFaults>(
        world_, *added.group, world_.dice_for(World::Luck::replicas, 2, luck), add_process);
    added.faults->plan();
  }
  if (swarm.replication == healthy) return;
  if (swarm.replication != competing) plan_failovers();
  if (swarm.sentinels > 0 && swarm.replication == failing) disturb_sentinels();
  world_.queue.at(swarm.faults_stop + 1us, [this] { end_faults(); });  // after the last promotion
}

void ReplicaSets::begin_healthy(int node) {
  if (world_.swarm.has_maintenance)
    return world_.queue.after(dice_.between(0us, world_.swarm.faults_stop), [this, node] { maintain(node); });
  std::vector<Sentinel>& sentinels = state(node).sentinels;
  if (sentinels.size() != 3 || dice_.coin()) return;
  const std::size_t down = dice_.below(3);
  sentinels[down].answers = false;
  Sentinel& odd = sentinels[(down + 1 + dice_.below(2)) % 3];
  const int named[] = {node, stranger(node), server_of(node, 1)};
  odd = {dice_.pick(named), true, true};
}

// Without CLIENT LIST, a backup that no client sees costs a quarantine.
void ReplicaSets::maintain(int node) {
  Group& group = *state(node).group;
  const Micros takes = dice_.skewed(30s);
  const int replicas = world_.swarm.replicas;
  if (!world_.swarm.denies_client_list && dice_.chance(400000)) return at(node).back_up(takes);
  if (replicas < 2 || dice_.coin()) return group.add(0, takes);
  const auto member = static_cast<int>(dice_.between(1, replicas));
  group.shut_down(member);
  world_.queue.after(until_calm(dice_.skewed(30s)), [&group, member, takes] {
    group.start(member, {});
    group.follow(member, 0, takes);
  });
}

bool ReplicaSets::has_settled() const {
  return std::ranges::any_of(
      nodes_, [](const Node& node) { return node.group->server(0).redis().data.settles_until.has_value(); });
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
  Group& group = *state(node).group;
  const int old = state(node).master;
  const auto successor =
      static_cast<int>((member_of(old) + dice_.between(1, swarm.replicas)) % (swarm.replicas + 1));
  const Micros leave_after = until_calm(dice_.between(0us, 2500ms));
  const Micros promote_after = until_calm(leave_after + dice_.skewed(2s));
  const Micros quarantine = swarm.max_ttl + swarm.grace;
  const Micros hang = until_calm(dice_.chance(850000) ? dice_.between(0us, 2 * quarantine) : 0us);
  const Micros demote_after = std::max(promote_after, hang) + dice_.between(0us, 2 * quarantine);
  const bool cut_off = dice_.coin();
  if (!group.may_promote(successor) || group.has_unseen_replica()) return;
  if (std::exchange(state(node).is_failing_over, true)) return;
  world_.trace(world_.queue.now(), "node", node, "fails over from server", old, cut_off ? "(cut off)" : "");
  if (hang > 0us) at(old).stop(hang);
  world_.queue.after(leave_after, [&group, cut_off] {
    for (const int member : group.members())
      if (cut_off && !group.is_master(member)) group.cut(member, true);
  });
  world_.queue.after(promote_after, [=, this] { promote(node, successor); });
  // After the last failover, the former master may run for ever. Clients must leave it all the same.
  if (until_calm(demote_after) == demote_after) world_.queue.after(demote_after, [=, this] { demote(node); });
}

// The master keeps voting for some seconds after the promotion, so it grants locks that its successor lacks.
void ReplicaSets::fail_over_as_planned(int node) {
  world_.trace(world_.queue.now(), "node", node, "fails over as planned");
  state(node).group->catch_up(1);
  promote(node, 1);
  world_.queue.after(8s, [=, this] { demote(node); });
}

void ReplicaSets::promote(int node, int successor) {
  Node& now = state(node);
  const bool is_planned = world_.swarm.replication == Swarm::Replication::planned;
  now.group->promote(successor);
  now.former = std::exchange(now.master, server_of(node, successor));
  now.is_split = !world_.swarm.replicas_keep_leases() && dice_.chance(700000);
  const auto soon = [this, node, master = now.master](const std::function<void(Node&)>& change) {
    world_.queue.after(until_calm(dice_.skewed(3s)), [this, node, master, change] {
      if (state(node).master == master) change(state(node));
    });
  };
  for (const int member : now.group->members()) {
    if (now.group->is_master(member)) continue;
    const Micros sync_time = !is_planned && dice_.chance(200000) ? dice_.between(1s, 30s) : 0us;
    soon([=](Node& later) { later.group->follow(member, successor, sync_time); });
  }
  soon([](Node& later) { later.named = later.master; });
  for (std::size_t i = 0; i < now.sentinels.size(); ++i)
    if (is_planned || dice_.chance(700000))
      soon([i](Node& later) { later.sentinels[i].names = later.master; });
}

// The next failover waits until the successor has its replicas.
void ReplicaSets::demote(int node) {
  Node& now = state(node);
  now.group->follow(member_of(*std::exchange(now.former, std::nullopt)), member_of(now.master));
  world_.queue.after(3s, [this, node] { state(node).is_failing_over = false; });
}

void ReplicaSets::end_faults() {
  for (int index = 0; Node & node : nodes_) {
    if (node.faults) node.master = node.named = server_of(index, node.faults->end());
    if (node.former) node.group->remove(member_of(*node.former));
    node.group->reunite(member_of(node.master));
    for (Sentinel& sentinel : node.sentinels) sentinel = {node.master, true, sentinel.uses_host_names};
    ++index;
  }
}

void ReplicaSets::excuse_unreachable_keys() {
  for (int server = 0; server < std::ssize(servers_) && !nodes_.empty(); ++server)
    if (state(server % world_.swarm.nodes).master != server) at(server).note_later_ends();
}

int ReplicaSets::resolve(int node, int process) const {
  const Node& now = nodes_[static_cast<std::size_t>(node)];
  if (now.faults) return server_of(node, now.faults->route(process));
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
