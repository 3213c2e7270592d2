// How a simulated process finds the master after a failover. client::RoleWatch, redis::SentinelPoll,
// redis::ChosenMaster and redis::FormerMaster decide, as in a real client.
#include <string>
#include <utility>

#include "lock/redis/replication/sentinel_poll.h"
#include "tests/model/sim/clients/process.h"

namespace redlock::sim {

// In the other modes, connections break at random anyway.
void Process::on_former_master(int node) {
  Link& link = links_[static_cast<std::size_t>(node)];
  const bool follows_roles = world_.swarm.is_routine || replica_sets_ != nullptr;
  if (follows_roles && link.state == LinkState::up && link.role.must_reconnect(truth()))
    link.is_leaving = true;
}

// The second connection takes no time here.
void Process::on_refusing_master(int node) {
  Link& link = links_[static_cast<std::size_t>(node)];
  if (replica_sets_ == nullptr || link.state != LinkState::up || !link.role.must_query(truth())) return;
  if (world_.swarm.sentinels > 0) return ask_sentinels(node);
  const Server& named = *servers_[static_cast<std::size_t>(replica_sets_->resolve(node, id_))];
  link.is_leaving |= &named != &server(node) && named.state() == Server::State::up && !named.demoted();
}

void Process::use_replica_sets(ReplicaSets& sets) {
  replica_sets_ = &sets;
  if (world_.swarm.sentinels > 0) post(world_.queue.now(), [this] { keep_asking_sentinels(); });
}

// Returns false if the Sentinels determine no master.
bool Process::aim_at_master(int node) {
  if (world_.swarm.sentinels == 0) return aim_at(node, replica_sets_->resolve(node, id_)), true;
  Link& link = links_[static_cast<std::size_t>(node)];
  const auto choice = replica_sets_->poll(node, link.needs_majority, dice_);
  if (!choice) return false;
  link.chosen = redis::ChosenMaster(*choice);
  aim_at(node, ReplicaSets::server_at(choice->address));
  return true;
}

void Process::watch_master(int node, core::Verification& found) {
  Link& link = links_[static_cast<std::size_t>(node)];
  found.naming = link.chosen.naming();
  if (found.reading.failed != Cause::none || !found.reading.master) return;
  link.chosen.on_verified(found);
  link.needs_majority = found.reading.mark_state == core::MarkState::missing;
  if (link.chosen.is_useless()) on_refusing_master(node);
}

void Process::keep_asking_sentinels() {
  post(truth() + std::chrono::seconds(5), [this] { keep_asking_sentinels(); });
  for (int node = 0; node < std::ssize(links_); ++node) ask_sentinels(node);
}

void Process::ask_sentinels(int node) {
  Link& link = links_[static_cast<std::size_t>(node)];
  if (link.state == LinkState::up)
    link.is_leaving |= link.chosen.is_replaced_by(replica_sets_->poll(node, link.needs_majority, dice_));
}

void Process::leave_former_masters() {
  for (int node = 0; Link & link : links_) {
    if (std::exchange(link.is_leaving, false) && link.connection != nullptr) reconnect(node);
    ++node;
  }
}

// The stale Sentinel answers first.
bool Process::sentinels_name_master(int node) {
  using redis::SentinelPoll;
  if (!server(node).has_stale_sentinel) return true;
  const SentinelPoll::Address master{"master", 1};
  SentinelPoll poll(3);
  for (std::size_t position = 0;
       const SentinelPoll::Address& named : {SentinelPoll::Address{"dead", 1}, master, master})
    if (!poll.is_decided(false)) poll.add(position++, named);
  return poll.choice() && poll.choice()->address == master;
}

void Process::poll_sentinels() {
  if (world_.calm()) return;
  post(truth() + std::chrono::seconds(5), [this] { poll_sentinels(); });
  for (int node = 0; Link & link : links_) link.is_leaving |= !sentinels_name_master(node++);
}

// The two servers of the only shard have swapped roles once the former owner has given up the slot.
void Process::find_demoted(int node, core::Verification& found) {
  if (!found.reading.ownership || !found.reading.ownership->is_alone) return;
  const int owner = server(node).index();
  const int other = 1 - owner;
  if (found.reading.settling && !servers_[static_cast<std::size_t>(other)]->has_slot()) {
    found.only_replica = "server:" + std::to_string(other);
    found.promoted_from = server(node).promoted_from();
  }
  links_[static_cast<std::size_t>(node)].former_master.complete(
      found, {"server", static_cast<std::uint16_t>(owner)});
}

}  // namespace redlock::sim
