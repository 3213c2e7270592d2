// What a simulated server does as a master of replicas, and as a replica.
#include <algorithm>
#include <utility>

#include "tests/model/sim/nodes/server.h"

namespace redlock::sim {

using namespace std::chrono_literals;
using core::Micros;

// ---- commands

void Server::show_replicas() {
  redis_.identity.replicas = static_cast<std::uint16_t>(replicas_.count());
  redis_.identity.replication = replicas_.shown();
}

// NOREPLICAS
bool Server::lacks_replicas_for(const Flight& flight) const {
  if (demoted() || replicas_.allow_writes()) return false;
  if (flight.ask != Ask::request)
    return flight.ask == Ask::order || flight.ask == Ask::trim || flight.ask == Ask::voters;
  const auto value = core::value_request(flight.request);
  return !value || value->step != core::ValueRequest::Step::read;
}

// Executes WAIT. If it returns true, the rest of the prompt follows later. An idle server notices the timeout
// only with its next timer.
bool Server::blocks(Connection& connection, const Flight& flight) {
  using enum core::Prompt::Kind;
  const core::Prompt& prompt = flight.prompt;
  if (flight.ask != Ask::prompt || prompt.kind == sample || denies_wait || demoted()) return false;
  const int awaited = prompt.kind == after_write ? prompt.replicas : 1000;
  Micros time{0};
  if (replicas_.count_acknowledged(connection.last_write) < awaited)
    time = std::min(replicas_.request_acknowledgements(awaited), dice_.between(20ms, 120ms));
  connection.is_blocked = true;
  connection.unread.emplace_front(flight).prompt.kind = sample;
  world_.queue.after(time + 1us, [this, blocked = connection.shared_from_this()] {
    blocked->is_blocked = false;
    if (state_ == State::up) read_sockets();
  });
  return true;
}

// A WAIT that is still part of the prompt has not blocked, so it was refused.
void Server::complete_prompt(const Flight& flight, Answer& answer) const {
  using Wait = core::PromptAnswer::Wait;
  if (flight.prompt.kind != core::Prompt::Kind::sample)
    answer.wait = denies_wait ? Wait::denied : Wait::failed;
  if (flight.prompt.reads_ages && flight.to == RedisModel::all_commands)
    answer.found.reading.replication.ages =
        denies_client_list ? std::vector<std::chrono::seconds>() : replicas_.ages();
}

// ---- replicas that are not simulated as servers

// The first replica creates the backlog, which changes the replication id.
void Server::create_backlog() {
  if (std::exchange(has_backlog_, true)) return;
  redis_.identity.history = new_id();
  redis_.identity.second_replid = false;
  redis_.identity.inherited = {};
}

void Server::attach_replica() {
  if (state_ == State::down || demoted()) return;
  standbys_ = std::min(standbys_ + 1, 4);
  world_.trace(world_.queue.now(), "node", index_, "has a replica");
  connect_standbys();
}

// If the server's data come with a record of more replicas, its operator starts those, too.
void Server::connect_standbys() {
  if (world_.swarm.has_replicas() || state_ == State::down || demoted()) return;
  if (const auto& record = redis_.data.record) standbys_ = std::max<int>(standbys_, record->replicas);
  while (replicas_.count() < standbys_) {
    create_backlog();
    replicas_.accept({.began = world_.queue.now()}, Replicas::Sync::full);
  }
}

void Server::back_up(Micros how_long) {
  if (state_ != State::up || demoted()) return;
  const Micros now = world_.queue.now();
  world_.trace(now, "node", index_, "is backed up");
  create_backlog();
  replicas_.accept({.began = now, .loads_until = now + how_long, .is_backup = true}, Replicas::Sync::full);
}

// ---- changes of role

void Server::become_replica() {
  redis_.identity.master = redis_.identity.from_snapshot = writable_replica_ = false;
  replicas_.close_all();
  replicas_.is_relay = true;
  note_later_ends();
  world_.trace(world_.queue.now(), "node", index_, "becomes a replica");
}

void Server::promote() {
  auto& self = redis_.identity;
  self.master = self.second_replid = has_backlog_ = true;
  self.history = new_id();
  replicas_.close_all();
  replicas_.is_relay = false;
  world_.trace(world_.queue.now(), "node", index_, "promoted");
  connect_standbys();
}

// The former master becomes the new one's replica.
void Server::switch_over(Micros lag) {
  if (standbys_ == 0) attach_replica();
  become_replica();
  world_.queue.after(lag, [this] {
    for (const auto& connection : connections_) connection->former_master = redis_.identity.run_id;
    for (const auto& subscription : subscriptions_) subscription->sever(false);
    note_later_ends();
    redis_.identity.run_id = new_id();
    redis_.identity.inherited = redis_.identity.history;
    replicas_.reset_statistics();
    promote();
  });
}

// ---- as a member of a group (group.h)

void Server::take_over(bool has_received) {
  auto& self = redis_.identity;
  self.inherited = has_received ? self.history : core::ServerId{};
  self.from_snapshot = !has_received;
  promote();
  note_later_ends();
  forget("takes over");
}

void Server::start_as_replica(RedisModel::Data data) {
  shut_down();
  saved_ = std::move(data);
  come_up(Memory::old);
  become_replica();
}

}  // namespace redlock::sim
