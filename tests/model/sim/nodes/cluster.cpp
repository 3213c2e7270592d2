#include "tests/model/sim/nodes/cluster.h"

#include <algorithm>

namespace redlock::sim {

using namespace std::chrono_literals;
using core::Micros;

namespace {

// An address is a number. At first, that is the position of its witness in Slot::views.
constexpr std::size_t kMovingWitness = 2;
constexpr std::size_t kNewAddress = 50;
constexpr std::array<std::size_t, 3> kForeignAddresses = {kMovingWitness, 60, 61};

NodeUrl::Endpoint endpoint(std::size_t address) {
  return {"host", static_cast<std::uint16_t>(address)};
}

}  // namespace

Cluster::Cluster(World& world, std::vector<std::unique_ptr<Server>>& servers)
    : world_(world), servers_(servers), dice_(world.dice_for(World::Luck::cluster, 0)) {}

void Cluster::begin() {
  const Swarm& swarm = world_.swarm;
  for (const auto& server : servers_) server->redis().is_in_cluster = true;
  if (swarm.starts_with_one_shard) {
    const Micros at = dice_.coin() ? Micros{24h} : dice_.between(1us, swarm.faults_stop);
    grows_at_ = {at + dice_.skewed(3s), at + dice_.skewed(3s), at};
  }
  for (int slot = 0; slot < swarm.nodes; ++slot) {
    const Tenure first{slot, epoch_};
    slots_.push_back({first, std::vector<Tenure>(static_cast<std::size_t>(swarm.masters) + 1, first)});
    at(other(slot)).lose_slot();
    // The mark that `redlock init` would write.
    core::SlotWatch watch(static_cast<std::uint16_t>(slot));
    watch.connected(id_of(slot));
    for (const Report& report : survey(slot, 0, {})) watch.heard(report.view, {});
    core::Verification found = at(slot).introduce();
    watch.complete(found);
    if (auto& mark = at(slot).redis().data.mark)
      mark = {found.server, found.reading.history, found.reading.lost, swarm.settings()};
  }
  plan();
  if (!swarm.starts_with_one_shard) plan_address_change();
}

void Cluster::plan_address_change() {
  Dice dice = world_.dice_for(World::Luck::cluster, 1);
  if (dice.coin()) return;
  const Micros at = dice.coin() ? 0us : dice.between(0us, world_.swarm.faults_stop);
  change_ = {at, until_calm(at + dice.skewed(2s)), dice.coin(), dice.coin()};
}

std::vector<NodeUrl::Endpoint> Cluster::seeds() const {
  if (change_.is_of_seed) return {endpoint(kMovingWitness), endpoint(0), endpoint(1)};
  return {endpoint(0), endpoint(1)};
}

int Cluster::member_at(int slot, std::size_t witness) const {
  return witness >= 2 ? 100 + static_cast<int>(witness) : witness == 0 ? slot : other(slot);
}

// As in Redis, the witness that has moved keeps reporting its old address.
core::Roster Cluster::roster_of(int slot, std::size_t witness) const {
  const auto& views = slots_[static_cast<std::size_t>(slot)].views;
  const bool knows_move = witness != kMovingWitness && world_.queue.now() >= change_.known_at;
  core::Roster roster{id_of(member_at(slot, witness)), {}, {}, !knows_second_shard(witness)};
  roster.members.reserve(views.size());
  roster.masters.reserve(views.size());
  for (std::size_t i = 0; i < views.size(); ++i) {
    if (i >= 2 && roster.has_one_shard) continue;
    const int member = member_at(slot, i);
    roster.members.push_back(id_of(member));
    if (i >= 2 || member == views[witness].server)
      roster.masters.push_back(
          {id_of(member), endpoint(i == kMovingWitness && knows_move ? kNewAddress : i)});
  }
  std::ranges::sort(roster.members);
  return roster;
}

// The foreign masters agree on an owner whose epoch is larger than any of ours.
void Cluster::add_foreign_reports(std::vector<Report>& reports, core::Instant asked) const {
  core::Roster roster;
  if (change_.shares_an_id) roster.members.push_back(id_of(member_at(0, kMovingWitness)));
  for (const std::size_t address : kForeignAddresses) {
    roster.members.push_back(id_of(kFirstForeigner + static_cast<int>(address)));
    roster.masters.push_back({roster.members.back(), endpoint(address)});
  }
  const core::ServerId owner = roster.members.back();
  for (const core::Roster::Master& master : roster.masters) {
    roster.self = master.id;
    reports.push_back(
        {master.address, roster, {master.id, asked, true, kForeignAddresses.size(), owner, owner, 100000}});
  }
}

std::vector<Cluster::Report> Cluster::survey(int slot, int process, core::Instant asked) {
  const Slot& now = state(slot);
  const bool has_moved = world_.queue.now() >= change_.at;
  std::vector<Report> reports;
  for (std::size_t i = 0; i < now.views.size(); ++i) {
    const Tenure& view = now.views[i];
    const bool has_slots = i >= 2;
    const bool is_alone = !knows_second_shard(i);
    if (has_slots && is_alone) continue;
    const int member = member_at(slot, i);
    const bool is_cut_off = now.is_split && process % 2 == 1 && view.epoch == now.latest.epoch;
    const bool is_lost = world_.queue.now() > 0us && dice_.chance(world_.swarm.refusal_per_million / 2);
    if (!world_.calm() && (is_cut_off || is_lost)) continue;
    if (!has_slots && at(member).state() != Server::State::up) continue;
    reports.push_back({endpoint(i == kMovingWitness && has_moved ? kNewAddress : i),
                       roster_of(slot, i),
                       {.witness = id_of(member),
                        .asked = asked,
                        .is_master = has_slots || view.server == member,
                        .masters = is_alone ? 1 : world_.swarm.masters,
                        .masters_digest = id_of(view.server),
                        .owner = id_of(view.server),
                        .epoch = view.epoch,
                        .has_one_shard = is_alone}});
  }
  if (has_moved) add_foreign_reports(reports, asked);
  return reports;
}

// One slot is hurt, or all at once: only a majority of them can give a lock twice.
void Cluster::plan() {
  world_.queue.after(dice_.between(1us, world_.swarm.move_every * 2), [this] {
    if (world_.calm()) return;
    const bool gets_another_slot = dice_.chance(150000);  // which only raises the owner's epoch
    const bool fails_over = dice_.coin();
    const auto nodes = static_cast<std::uint64_t>(world_.swarm.nodes);
    const int only = dice_.coin() ? static_cast<int>(dice_.below(nodes)) : -1;
    for (int slot = 0; slot < world_.swarm.nodes; ++slot) {
      if ((only >= 0 && slot != only) || state(slot).is_migrating) continue;
      if (gets_another_slot) {
        give(slot, state(slot).latest.server);
      } else if (fails_over) {
        fail_over(slot);
      } else {
        migrate(slot);
      }
    }
    plan();
  });
}

Micros Cluster::until_calm(Micros time) const {
  return std::clamp(world_.swarm.faults_stop - world_.queue.now(), 0us, time);
}

// No master is asked, as with CLUSTER FAILOVER TAKEOVER. A former owner that has not heard of its successor
// gets the slot back by a new epoch alone, as after a collision of epochs.
void Cluster::fail_over(int slot) {
  const int old = state(slot).latest.server;
  Server& next = at(other(old));
  if (next.state() != Server::State::up) return;
  // A master without other shards never raises its epoch, so it cannot collide with its successor's.
  const bool was_alone = world_.swarm.starts_with_one_shard &&
                         world_.queue.now() < grows_at_.at(old == slot ? 1 : 0) + world_.swarm.named_for;
  // If it has gained a shard while its successor was alone, each part has a majority of the masters that it
  // knows. Only the former owner's refusal of writes separates them (docs/reference/limitations.md).
  if (next.has_slot() && (was_alone || state(slot).was_taken_alone)) return;
  next.has_slot() ? next.note_later_ends() : next.replace(at(old), dice_.coin());
  give(slot, other(old));
}

void Cluster::migrate(int slot) {
  Server& owner = at(state(slot).latest.server);
  if (owner.state() != Server::State::up) return;
  state(slot).is_migrating = true;
  const auto all = std::make_shared<const RedisModel::Data>(owner.redis().data);
  if (world_.swarm.long_migrations && dice_.coin()) return migrate_slowly(slot, owner, all);
  owner.begin_migration(false, false);
  owner.migrate_keys(dice_.chance(300000));
  const Micros takes = dice_.skewed(dice_.coin() ? Micros{5ms} : world_.swarm.outage_max);
  world_.queue.after(until_calm(takes), [this, slot, all] { end_migration(slot, *all); });
}

// Such a migration may stall, or be aborted before its first key has moved.
void Cluster::migrate_slowly(int slot, Server& owner, const std::shared_ptr<const RedisModel::Data>& all) {
  const bool splits_keys = dice_.coin();
  owner.begin_migration(splits_keys, dice_.chance(300000));
  const Micros takes = until_calm(dice_.between(0us, 3 * Micros{world_.swarm.max_ttl}));
  if (dice_.chance(300000)) return world_.queue.after(takes, [this, slot, &owner] { cancel(slot, owner); });
  const Micros stalls_after = dice_.coin() ? takes : dice_.between(0us, takes);
  owner.migrate_keys(dice_.chance(300000));
  for (Micros after = 100ms; after < stalls_after; after += 100ms)
    world_.queue.after(after, [&owner] { owner.migrate_keys(false); });
  world_.queue.after(takes, [this, slot, all] { end_migration(slot, *all); });
}

void Cluster::cancel(int slot, Server& owner) {
  state(slot).is_migrating = false;
  owner.end_migration();
}

// A migration that is aborted loses the keys that have moved.
void Cluster::end_migration(int slot, const RedisModel::Data& all) {
  state(slot).is_migrating = false;
  const int old = state(slot).latest.server;
  Server& next = at(other(old));
  at(old).end_migration();
  if (next.has_slot() || next.state() != Server::State::up || dice_.coin()) return;
  at(old).redis().data = all;
  next.import_from(at(old));
  at(old).lose_slot();
  give(slot, other(old));
  learn(slot, old == slot ? 0 : 1, state(slot).latest);
}

void Cluster::give(int slot, int server) {
  Slot& now = state(slot);
  if (server != now.latest.server) now.was_taken_alone = !knows_second_shard(server == slot ? 0 : 1);
  const Tenure tenure = now.latest = {server, ++epoch_};
  now.is_split = dice_.coin();
  if (world_.swarm.starts_with_one_shard) fence_former_owner(slot);
  world_.trace(world_.queue.now(), "slot", slot, "goes to server", server, now.is_split ? "(split)" : "");
  learn(slot, server == slot ? 0 : 1, tenure);
  const Micros longest = 4 * Micros{world_.swarm.max_ttl + world_.swarm.grace};
  for (std::size_t witness = 0; witness < now.views.size(); ++witness) {
    const bool is_late = dice_.chance(witness < 2 ? 700000 : 400000);
    const Micros after = is_late ? dice_.between(0us, longest) : dice_.skewed(50ms);
    world_.queue.after(until_calm(after), [=, this] { learn(slot, witness, tenure); });
  }
}

// The longest delay stands for min-replicas-max-lag.
void Cluster::fence_former_owner(int slot) {
  const int owner = state(slot).latest.server;
  at(owner).rejects = nullptr;
  if (at(other(owner)).rejects) return;
  const Micros from = world_.queue.now() + dice_.between(0us, Micros{world_.swarm.named_for});
  at(other(owner)).rejects = [this, from](int, const core::Request&) { return world_.queue.now() >= from; };
}

void Cluster::learn(int slot, std::size_t witness, Tenure tenure) {
  Tenure& view = state(slot).views[witness];
  if (tenure.epoch <= view.epoch) return;
  view = tenure;
  world_.trace(world_.queue.now(), "slot", slot, "witness", witness, "names server", tenure.server);
  const int member = witness == 0 ? slot : other(slot);
  if (witness >= 2 || member == tenure.server || !at(member).has_slot()) return;
  at(member).follow_successor();
  at(tenure.server).note_later_ends();  // a client may have sent a removal to the former owner
}

}  // namespace redlock::sim
