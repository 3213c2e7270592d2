// How a simulated process finds the master after a failover. client::MasterSearch, redis::SentinelPoll and
// redis::FormerMaster decide, as in a real client. Their queries take no time here.
#include <algorithm>
#include <string>
#include <utility>

#include "lock/redis/replication/sentinel_poll.h"
#include "tests/model/sim/clients/process.h"

namespace redlock::sim {

using client::MasterSearch;

void Process::use_replica_sets(ReplicaSets& sets) {
  replica_sets_ = &sets;
  if (world_.swarm.sentinels == 0) return;
  const MasterSearch::Timing timing{world_.swarm.connect_timeout, std::chrono::seconds(5)};
  for (Link& link : links_) link.search = MasterSearch(MasterSearch::Source::sentinels, timing);
}

// Returns false if the Sentinels determine no master.
bool Process::aim_at_master(int node) {
  if (world_.swarm.sentinels == 0) return aim_at(node, replica_sets_->resolve(node, id_)), true;
  const auto choice = ask_sentinels(node);
  links_[static_cast<std::size_t>(node)].search.on_polled(choice, false, truth());
  if (choice) aim_at(node, ReplicaSets::server_at(choice->address));
  return choice.has_value();
}

std::optional<core::MasterChoice> Process::ask_sentinels(int node) {
  const MasterSearch::Poll poll = links_[static_cast<std::size_t>(node)].search.begin_poll(truth());
  return replica_sets_->poll(node, poll.needs_majority, dice_);
}

// Behind Sentinels, the handshake refuses a replica. If this returns false, the connection has ended.
bool Process::accepts_server(int node, const core::Verification& found) {
  Link& link = links_[static_cast<std::size_t>(node)];
  if (link.search.source() != MasterSearch::Source::sentinels) return true;
  const bool is_replica = found.reading.failed == Cause::none && !found.reading.master;
  if (!is_replica && !(world_.swarm.guard && link.search.must_locate_again(found))) return true;
  link.connection->detach_listener();
  link.connection->sever(false);
  link.connection.reset();
  if (is_replica) drop(node, Cause::read_only);
  connect(node, is_replica ? until_next_attempt(server(node)) : core::Micros{0});
  return false;
}

void Process::plan_poll(int node) {
  Link& link = links_[static_cast<std::size_t>(node)];
  const auto at = link.search.next_poll();
  if (std::exchange(link.poll_at, at) == at || !at) return;
  post(std::max(*at, truth()), [this, node, &search = link.search] {
    if (truth() < search.next_poll().value_or(core::Micros::max())) return;
    if (search.on_polled(ask_sentinels(node), false, truth())) reconnect(node);
  });
}

std::optional<core::ServerId> Process::master_at_address(int node) {
  if (replica_sets_ == nullptr) return std::nullopt;
  Server& named = *servers_[static_cast<std::size_t>(replica_sets_->resolve(node, id_))];
  if (named.state() != Server::State::up || named.demoted()) return std::nullopt;
  return named.introduce().server;
}

// In the other modes, connections break at random anyway.
void Process::leave_former_masters() {
  using enum MasterSearch::Step;
  if (!world_.swarm.is_routine && replica_sets_ == nullptr) return;
  for (int node = 0; node < std::ssize(links_); ++node) {
    MasterSearch& search = links_[static_cast<std::size_t>(node)].search;
    while (search.has_findings()) {
      const MasterSearch::Step step = search.decide(truth());
      if (step == ask_address) search.on_address_answer(master_at_address(node));
      if (step == leave_replica || step == leave_master) reconnect(node);
    }
    plan_poll(node);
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
  for (int node = 0; node < std::ssize(links_); ++node)
    if (!sentinels_name_master(node) && links_[static_cast<std::size_t>(node)].connection != nullptr)
      reconnect(node);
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
