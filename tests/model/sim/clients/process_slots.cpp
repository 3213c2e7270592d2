// What a simulated process does if its nodes are slots of a cluster: it asks the masters who owns each slot,
// connects to that server, and completes each reading for the guard. core::ClusterMembers and core::SlotWatch
// decide, as in a real client.
#include <algorithm>
#include <utility>

#include "tests/model/sim/clients/process.h"

namespace redlock::sim {

using core::Micros;

namespace {

// Asks the addresses that `members` wants, and then those that it learns from the answers.
void ask_members(core::ClusterMembers& members, const std::vector<Cluster::Report>& reports) {
  for (const bool only_new : {false, true}) {
    for (const NodeUrl::Endpoint& address : members.addresses()) {
      if (only_new && members.status(address) != core::ClusterMembers::Status::pending) continue;
      const auto report = std::ranges::find(reports, address, &Cluster::Report::address);
      report != reports.end() ? members.answered(address, report->roster) : members.failed(address, false);
    }
    members.update();
  }
}

}  // namespace

void Process::use_cluster(Cluster& cluster) {
  cluster_ = &cluster;
  for (std::size_t slot = 0; slot < links_.size(); ++slot) {
    links_[slot].members.emplace(cluster.seeds());
    links_[slot].slot.emplace(static_cast<std::uint16_t>(slot), world_.swarm.named_for);
  }
  post(world_.queue.now(), [this] { survey(); });
}

void Process::survey() {
  post(truth() + Micros{world_.swarm.named_for} * 2 / 5, [this] { survey(); });
  world_.queue.at(truth() + world_.network_delay(dice_), [this, asked = read_clocks()] {
    if (!alive()) return;
    std::vector<std::vector<Cluster::Report>> views;
    for (int slot = 0; slot < std::ssize(links_); ++slot) views.push_back(cluster_->survey(slot, id_, asked));
    post(world_.queue.now() + world_.network_delay(dice_), [this, views = std::move(views)] {
      for (std::size_t slot = 0; slot < views.size(); ++slot) on_survey(static_cast<int>(slot), views[slot]);
    });
  });
}

void Process::on_survey(int node, const std::vector<Cluster::Report>& reports) {
  const auto n = static_cast<std::size_t>(node);
  core::SlotWatch& watch = *links_[n].slot;
  const core::Instant now = read_clocks();
  core::ClusterMembers& members = *links_[n].members;
  ask_members(members, reports);
  for (const Cluster::Report& report : reports)
    if (members.counts(report.address)) watch.heard(report.view, now);
  const auto owner = watch.owner(now);
  if (links_[n].state == LinkState::up && owner && Cluster::server_of(*owner) != list_[n]) reconnect(node);
}

// Returns false if the masters name no owner.
bool Process::aim_at_owner(int node) {
  const auto n = static_cast<std::size_t>(node);
  const auto owner = links_[n].slot->owner(clocks_.read(world_.queue.now()));
  if (!owner || Cluster::is_foreign(*owner)) return false;
  links_[n].slot->connected(*owner);
  aim_at(node, Cluster::server_of(*owner));
  return true;
}

void Process::aim_at(int node, int server) {
  const auto n = static_cast<std::size_t>(node);
  const bool has_moved = std::exchange(list_[n], server) != server;
  if (const auto old = subscriptions_[n].subscription; old != nullptr && has_moved) old->sever(false);
}

void Process::aim_at_only_shard(int node) {
  if (replica_sets_ == nullptr || !world_.swarm.starts_with_one_shard) return;
  auto& slot = links_[static_cast<std::size_t>(node)].slot;
  if (!slot) slot.emplace(std::uint16_t{0}, world_.swarm.named_for);
  slot->connected(Cluster::id_of(server(node).index()));
}

// A master with replicas (replica_sets.h) is its own witness. Group::mark_of() explains its epoch.
void Process::hear_only_shard(int node, const core::Reading& reading) {
  auto& slot = links_[static_cast<std::size_t>(node)].slot;
  if (replica_sets_ == nullptr || !slot || reading.failed != Cause::none || !reading.master) return;
  const core::ServerId self = Cluster::id_of(server(node).index());
  slot->heard({.witness = self,
               .asked = reading.sent,
               .is_master = true,
               .masters = 1,
               .masters_digest = self,
               .owner = self,
               .epoch = static_cast<std::int64_t>(reading.history.low),
               .has_one_shard = true},
              reading.received);
}

void Process::complete(int node, core::Reading& reading, bool is_whole) {
  Link& link = links_[static_cast<std::size_t>(node)];
  if (!link.slot) return;
  if (!is_whole) reading.migrations.calls = -1;
  link.slot->complete(reading);
}

}  // namespace redlock::sim
