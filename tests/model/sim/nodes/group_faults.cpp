#include "tests/model/sim/nodes/group_faults.h"

#include <algorithm>

namespace redlock::sim {

using namespace std::chrono_literals;
using core::Micros;

void GroupFaults::plan() {
  const Swarm& swarm = world_.swarm;
  if (swarm.script != Swarm::Script::none) {
    keep_writing();
    return after(dice_.between(2s, 6s), [this] { play(world_.swarm.script); });
  }
  using Self = GroupFaults;
  faults_ = {&Self::promote, &Self::promote, &Self::promote, &Self::follow, &Self::follow,  &Self::follow,
             &Self::follow,  &Self::follow,  &Self::cut,     &Self::hang,   &Self::back_up, &Self::mark};
  is_fixed_ = swarm.replicas >= 2 && dice_.chance(300000);
  for (const Fault fault : {&Self::restart, &Self::chain, &Self::replace, &Self::remove, &Self::add,
                            &Self::wipe, &Self::reset_statistics}) {
    const bool is_wanted = dice_.chance(fault == &Self::restart ? 600000 : 350000);
    if (!is_fixed_ && (is_wanted || (fault == &Self::add && swarm.replicas == 0)))
      faults_.insert(faults_.end(), 2, fault);
  }
  const Micros periods[] = {quarantine() / 12, quarantine() / 5, quarantine() / 2};
  repeat(dice_.pick(periods));
  move_clients(dice_.pick(periods));
  if (dice_.coin())
    for (int member = 0; member < Group::kServers; ++member) delay_orders(group_.server(member));
}

// A server that is down has a snapshot that counts all members.
int GroupFaults::end() {
  for (const int member : group_.members())
    if (group_.server(member).state() == Server::State::stopped) group_.server(member).resume();
  if (group_.running_masters().empty()) {
    std::vector<int> down = group_.members();
    std::erase_if(down, [this](int one) { return group_.server(one).state() != Server::State::down; });
    group_.start(down.at(0), group_.snapshots(down.at(0)).back());
    group_.promote(down.at(0));
  }
  const int master = any_of(group_.running_masters());
  routes_.fill(master);
  return master;
}

void GroupFaults::after(Micros delay, std::function<void()> step) {
  world_.queue.after(delay, [this, step = std::move(step)] {
    if (!world_.calm()) step();
  });
}

void GroupFaults::repeat(Micros every) {
  after(dice_.between(1us, 2 * every), [this, every] {
    repeat(every);
    awaits_record_ = awaits_record_ && !group_.healthy_master();
    const int member = any_of(group_.members());
    const Fault fault = faults_[dice_.below(faults_.size())];
    if (group_.server(member).state() != Server::State::up) return;
    if (!awaits_record_ && !group_.has_unseen_replica()) (this->*fault)(member);
  });
}

// ---- clients

int GroupFaults::route(int process) const {
  const auto turn = static_cast<std::size_t>(process);
  const int named = routes_[turn % routes_.size()];
  if (group_.is_master(named)) return named;
  const std::vector<int> masters = group_.running_masters();
  return masters.empty() ? named : masters[turn % masters.size()];
}

// Sometimes all clients go to one master, so that the others change unseen.
void GroupFaults::move_clients(Micros every) {
  after(dice_.between(1us, 2 * every), [this, every] {
    move_clients(every);
    std::vector<int> masters;
    for (int member = 0; member < Group::kServers; ++member)
      if (group_.is_master(member)) masters.push_back(member);
    if (masters.empty()) return;
    if (dice_.chance(150000)) return send(Clients::all, any_of(masters));
    const std::size_t route = dice_.below(routes_.size());
    const bool disconnects = dice_.chance(800000);
    send(route, any_of(masters), disconnects);
  });
}

void GroupFaults::send(Clients clients, int member) {
  for (std::size_t route = 0; route < routes_.size(); ++route)
    if (clients == Clients::all || route % 2 == 1) send(route, member, true);
}

void GroupFaults::send(std::size_t route, int member, bool disconnects) {
  world_.trace(world_.queue.now(), "route", route, "leads to node", group_.server(member).index());
  routes_[route] = member;
  for (int other = 0; other < Group::kServers && disconnects; ++other)
    for (const auto& connection : group_.server(other).connections())
      if (other != member && static_cast<std::size_t>(connection->process()) % routes_.size() == route)
        connection->sever(false);
}

// The connection breaks, and the order arrives long afterwards.
void GroupFaults::delay_orders(Server& server) {
  server.intercepts = [this, &server](Connection& connection, const Flight& flight) {
    if (flight.ask != Ask::order || world_.calm() || !dice_.chance(200000)) return false;
    connection.kill_leftovers();
    connection.sever(false);
    const auto arrive = [this, &server, order = flight.guard_order, run = server.redis().identity.run_id] {
      const bool runs = server.state() == Server::State::up && server.redis().identity.run_id == run;
      if (!runs || !server.replicas().allow_writes()) return;
      const auto result = server.redis().carry_out(world_.queue.now(), order, world_.swarm.settle_percent);
      world_.trace(world_.queue.now(), "node", server.index(), "gets a late order, answer", result);
      if (result == core::OrderResult::done) server.replicas().write();
    };
    after(dice_.skewed(2 * quarantine()), arrive);
    return true;
  };
}

// ---- faults

std::optional<int> GroupFaults::other_master(int member) {
  std::vector<int> masters = group_.running_masters();
  std::erase(masters, member);
  return masters.empty() ? std::nullopt : std::optional(any_of(masters));
}

std::optional<int> GroupFaults::await_record() {
  const auto master = group_.healthy_master();
  awaits_record_ = master.has_value();
  return master;
}

Micros GroupFaults::sync_time() {
  const Micros times[] = {0s, 0s, 2s, 6s, 24s};
  const Micros longest = dice_.pick(times);
  return dice_.between(0us, longest);
}

void GroupFaults::promote(int member) {
  if (is_fixed_ ? !group_.is_master(member) : group_.may_promote(member)) group_.promote(member);
}

void GroupFaults::follow(int member) {
  const auto master = other_master(member);
  const bool is_silent = dice_.chance(300000);
  if (master && (!group_.is_master(member) || dice_.chance(400000)))
    group_.follow(member, *master, sync_time(), is_silent);
}

void GroupFaults::cut(int member) {
  if (group_.is_master(member) || group_.is_cut(member)) return;
  group_.cut(member, true);
  after(dice_.between(0us, 2 * quarantine()), [this, member] { group_.cut(member, false); });
}

void GroupFaults::hang(int member) {
  const Micros left = world_.swarm.faults_stop - world_.queue.now();
  group_.server(member).stop(std::min(dice_.between(0us, 2 * quarantine()), left));
}

void GroupFaults::back_up(int member) {
  group_.server(member).back_up(dice_.skewed(6s));
}

void GroupFaults::mark(int member) {
  if (group_.is_master(member)) group_.mark_without_record(member);
}

// The server comes back with any of its snapshots, as a master or as a replica.
void GroupFaults::restart(int member) {
  if (!group_.counts_all(group_.server(member).redis().data) && !other_master(member)) return;
  if (group_.counts_all(group_.server(member).redis().data)) group_.save(member);
  const std::vector<Group::Snapshot>& snapshots = group_.snapshots(member);
  if (snapshots.empty() || !group_.counts_all(snapshots.back().data)) return;
  const Group::Snapshot& drawn = snapshots[dice_.below(snapshots.size())];
  const Group::Snapshot snapshot = group_.counts_all(drawn.data) ? drawn : snapshots.back();
  group_.shut_down(member);
  after(dice_.skewed(quarantine()), [this, member, snapshot] {
    const auto master = dice_.chance(600000) ? other_master(member) : std::nullopt;
    group_.start(member, master && dice_.chance(300000) ? Group::Snapshot{} : snapshot);
    master ? group_.follow(member, *master, sync_time()) : group_.promote(member);
  });
}

void GroupFaults::chain(int member) {
  const int other = any_of(group_.members());
  if (other != member && !group_.is_master(other) && other_master(member))
    group_.follow(member, other, sync_time());
}

void GroupFaults::replace(int member) {
  const auto master = other_master(member);
  if (!master) return;
  group_.remove(member);
  group_.add(*master, sync_time());
}

void GroupFaults::remove(int member) {
  if (!group_.is_master(member) && other_master(member)) group_.remove(member);
}

void GroupFaults::add(int /*member*/) {
  if (const auto master = await_record()) group_.add(*master, sync_time());
}

void GroupFaults::wipe(int /*member*/) {
  const auto master = await_record();
  if (!master) return;
  if (dice_.coin()) return group_.restart_empty_master(*master);
  group_.server(*master).flush();
  group_.server(*master).replicas().write();
}

void GroupFaults::reset_statistics(int /*member*/) {
  const auto master = await_record();
  if (!master) return;
  world_.trace(world_.queue.now(), "node", group_.server(*master).index(), "resets its statistics");
  group_.server(*master).replicas().reset_statistics();
}

}  // namespace redlock::sim
