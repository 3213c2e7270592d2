#include "tests/model/sim/nodes/group.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "lock/core/guard/slot_watch.h"

namespace redlock::sim {

using namespace std::chrono_literals;
using core::Micros;

Group::Group(World& world, const std::vector<Server*>& servers, Dice dice) : world_(world), dice_(dice) {
  const Micros longest = world.swarm.replica_round_trip_max;
  const Micros scales[] = {200us, 200us, 10ms, 300ms, longest};
  const Micros scale = std::min(dice_.pick(scales), longest);
  for (Server* server : servers) {
    members_.push_back({.server = server, .round_trip = dice_.between(scale / 2, scale)});
    server->replicas().has_minimum = world.swarm.has_minimum;
    server->denies_wait = world.swarm.denies_wait;
    server->denies_client_list = world.swarm.denies_client_list;
    server->redis().is_in_cluster = world.swarm.starts_with_one_shard;
  }
}

void Group::begin(int replicas, bool is_recorded) {
  at(0).role = Role::member;
  for (int member = 1; member < kServers; ++member) server(member).become_replica();
  for (int member = 1; member <= replicas; ++member) {
    at(member).role = Role::member;
    follow(member, 0);
    at(member).link->began = -1h;
  }
  RedisModel::Data& data = server(0).redis().data;
  data.mark = mark_of(0);
  if (is_recorded && replicas > 0)
    data.record = {static_cast<std::uint16_t>(replicas), data.mark->server, data.mark->history,
                   server(0).replicas().syncs()};
  server(0).replicas().write();
  for (const int member : members()) {
    catch_up(member);
    save(member);
  }
  keep_connecting();
}

// In a cluster, the replication id stands for the config epoch, since both change with every promotion.
core::Mark Group::mark_of(int member) const {
  const RedisModel::Identity& self = server(member).redis().identity;
  if (!world_.swarm.starts_with_one_shard) return {self.run_id, self.history, 0, world_.swarm.settings()};
  return {core::SlotWatch(0).node_id(self.run_id), self.history,
          core::with_epoch(0, static_cast<std::int64_t>(self.history.low)), world_.swarm.settings()};
}

// ---- links

void Group::leave(int member, bool is_silent) {
  Member& self = at(member);
  const auto master = std::exchange(self.master, std::nullopt);
  const bool was_cut = std::exchange(self.is_cut, false);
  const Replicas::LinkPtr link = std::exchange(self.link, nullptr);
  if (!link || !master) return;
  link->is_abandoned = true;
  link->is_closed = link->is_closed || !(is_silent || was_cut);
  server(*master).replicas().drop_closed_links();
}

void Group::follow(int member, int master, Micros sync_time, bool is_silent) {
  leave(member, is_silent);
  server(member).become_replica();
  at(member).master = master;
  connect(member, sync_time);
}

// A replica serves replicas of its own only while it has a link itself.
void Group::connect(int member, Micros sync_time) {
  Member& self = at(member);
  if (!self.master || self.is_cut || !is_running(member) || (self.link && !self.link->is_closed)) return;
  const int master = *self.master;
  if (!is_running(master) || !(is_master(master) || is_streaming(master))) return;
  Server& source = server(master);
  source.create_backlog();
  const core::ServerId history = self.server->redis().identity.history;
  const bool is_partial =
      (history == source.redis().identity.history || history == at(master).former_history) &&
      self.server->replicas().offset <= source.replicas().offset;
  const Micros now = world_.queue.now();
  const Micros takes = is_partial ? 0us : sync_time;
  world_.trace(now, "node", self.server->index(), "follows node", source.index(),
               is_partial ? "by a partial sync" : "by a full sync of us", takes.count());
  self.has_received = true;
  self.link = source.replicas().accept({.round_trip = self.round_trip,
                                        .began = now,
                                        .online_from = now + dice_.between(0us, takes),
                                        .loads_until = now + takes,
                                        .capture = [=, this] { return capture(member, master); }},
                                       is_partial ? Replicas::Sync::partial : Replicas::Sync::full);
}

void Group::keep_connecting() {
  world_.queue.after(1s, [this] { keep_connecting(); });
  for (int member = 0; member < kServers; ++member) connect(member, 0us);
}

// A replica whose history changes disconnects its own replicas.
Replicas::Delivery Group::capture(int member, int master) {
  Server& source = server(master);
  const auto copy = std::make_shared<const Snapshot>(
      Snapshot{server(member).redis().translated(source.redis(), world_.queue.now()),
               source.redis().identity.history, source.replicas().offset});
  return [this, member, copy] {
    if (!is_running(member)) return false;
    Server& replica = server(member);
    if (std::exchange(replica.redis().identity.history, copy->history) != copy->history) {
      replica.replicas().close_all();
      at(member).former_history = {};
    } else if (copy->offset < replica.replicas().offset) {
      return true;
    }
    replica.redis().data = copy->data;
    replica.replicas().offset = copy->offset;
    return true;
  };
}

void Group::catch_up(int member) {
  if (const auto master = at(member).master; master && is_streaming(member)) capture(member, *master)();
}

void Group::cut(int member, bool is_cut) {
  world_.trace(world_.queue.now(), "node", server(member).index(),
               is_cut ? "is cut off from its master" : "can reach its master");
  at(member).is_cut = is_cut;
  if (at(member).link) at(member).link->is_cut = is_cut;
}

// ---- servers

void Group::promote(int member) {
  leave(member, false);
  at(member).former_history = server(member).redis().identity.history;
  server(member).take_over(at(member).has_received);
}

void Group::save(int member) {
  Server& self = server(member);
  at(member).snapshots.push_back({self.redis().data, self.redis().identity.history, self.replicas().offset});
}

void Group::shut_down(int member) {
  world_.trace(world_.queue.now(), "node", server(member).index(), "shuts down");
  leave(member, false);
  server(member).shut_down();
}

void Group::start(int member, const Snapshot& snapshot) {
  leave(member, false);
  Server& self = server(member);
  self.start_as_replica(snapshot.data);
  if (snapshot.history.known()) self.redis().identity.history = snapshot.history;
  self.replicas().offset = snapshot.offset;
  at(member).has_received = false;
  at(member).former_history = {};
}

void Group::restart_empty_master(int member) {
  start(member, {});
  promote(member);
  RedisModel::Identity& self = server(member).redis().identity;
  self.second_replid = self.from_snapshot = false;
}

void Group::add(int master, Micros sync_time) {
  const auto spare = std::ranges::find(members_, Role::spare, &Member::role);
  if (spare == members_.end() || std::ssize(members()) > kMaxReplicas) return;
  const auto member = static_cast<int>(spare - members_.begin());
  spare->role = Role::member;
  spare->snapshots.clear();
  start(member, {});
  follow(member, master, sync_time);
}

void Group::remove(int member) {
  world_.trace(world_.queue.now(), "node", server(member).index(), "is removed from its group");
  for (int other = 0; other < kServers; ++other)
    if (at(other).master == member) leave(other, false);
  const bool keeps_running = is_master(member) && has_own_record(member) &&
                             std::ranges::count(members_, Role::removed, &Member::role) == 0;
  at(member).role = keeps_running ? Role::removed : Role::spare;
  if (!keeps_running) start(member, {});
}

void Group::mark_without_record(int member) {
  RedisModel& redis = server(member).redis();
  const core::Mark mark = mark_of(member);
  if (!is_running(member) || !server(member).replicas().allow_writes() || redis.data.mark == mark) return;
  world_.trace(world_.queue.now(), "node", server(member).index(), "is marked by a client of 0.8");
  core::GuardOrder order;
  order.mark = mark;
  order.grace = world_.swarm.grace;
  if (redis.carry_out(world_.queue.now(), order) == core::OrderResult::done)
    server(member).replicas().write();
}

void Group::reunite(int master) {
  for (const int member : members()) {
    if (member == master) continue;
    if (server(member).state() == Server::State::down) start(member, {});
    if (at(member).master != master || at(member).is_cut) follow(member, master);
  }
  for (const Member& one : members_) one.server->replicas().close_abandoned_links();
  server(master).note_later_ends();
  keep_replicas(master);
}

// The record may count more replicas than there are: some were removed, or one was listed twice.
void Group::keep_replicas(int master) {
  world_.queue.after(3s, [this, master] { keep_replicas(master); });
  const auto& record = server(master).redis().data.record;
  const int wanted = std::max<int>(record ? record->replicas : 0, world_.swarm.has_minimum ? 1 : 0);
  if (2 * (std::ssize(members()) - 1) < wanted) add(master);
}

// ---- facts

std::vector<int> Group::members() const {
  std::vector<int> found;
  for (int member = 0; member < kServers; ++member)
    if (at(member).role == Role::member) found.push_back(member);
  return found;
}

std::vector<int> Group::running_masters() const {
  std::vector<int> found = members();
  std::erase_if(found, [this](int member) { return !is_master(member) || !is_running(member); });
  return found;
}

bool Group::is_master(int member) const {
  return server(member).state() != Server::State::down && !server(member).demoted();
}

bool Group::is_streaming(int member) const {
  return at(member).link && at(member).link->is_streaming(world_.queue.now());
}

bool Group::has_own_record(int member) const {
  const auto& record = server(member).redis().data.record;
  const core::Mark mark = mark_of(member);
  return record && record->server == mark.server && record->history == mark.history;
}

bool Group::counts_all(const RedisModel::Data& data) const {
  return data.record && data.record->replicas >= std::ssize(members()) - 1;
}

// An only replica may lack the record: its master has it, and needs that replica.
bool Group::may_promote(int member) const {
  if (!is_running(member) || is_master(member)) return false;
  const RedisModel& redis = server(member).redis();
  const auto master = at(member).master;
  return counts_all(redis.data) || (members().size() == 2 && master &&
                                    redis.identity.history == server(*master).redis().identity.history);
}

bool Group::has_unseen_replica() const {
  return std::ranges::any_of(members_, [this](const Member& one) {
    return one.master && is_master(*one.master) && !server(*one.master).redis().data.record;
  });
}

std::optional<int> Group::healthy_master() const {
  const std::vector<int> masters = running_masters();
  if (masters.size() != 1) return std::nullopt;
  const int master = masters.front();
  const RedisModel::Data& data = server(master).redis().data;
  const std::vector<int> all = members();
  const bool all_follow = std::ranges::all_of(all, [&](int member) {
    return member == master || (at(member).master == master && is_streaming(member) &&
                                server(member).redis().data.record == data.record);
  });
  const bool is_recorded = data.record && counts_all(data) && has_own_record(master) &&
                           data.record->syncs == server(master).replicas().syncs();
  return all_follow && (all.size() == 1 || is_recorded) ? std::optional(master) : std::nullopt;
}

}  // namespace redlock::sim
