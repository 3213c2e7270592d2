// How a simulated server fails: it crashes, loses data, changes its role or evicts keys, or its clock is
// stepped. The server also records when its votes must not count, for the checkers of the rules. Clients
// cannot see these records.
#include <utility>

#include "admin/rules/replacement.h"
#include "tests/model/sim/nodes/server.h"

namespace redlock::sim {

using namespace std::chrono_literals;
using core::Micros;

core::ServerId Server::new_id() {
  return {static_cast<std::uint64_t>(index_) + 1, ++world_.server_ids};
}

void Server::forget(std::string_view how) {
  forgot_at_ = world_.queue.now();
  world_.trace(world_.queue.now(), "node", index_, how);
  if (world_.on_data_loss) world_.on_data_loss(index_);
}

// Replaces the node's data by a snapshot, or by those of another node. Keys that clients have removed may
// come back, and others may live longer than clients know. That is no fault, so the check for leftovers
// (verify/rest.h) ignores these keys.
void Server::take(RedisModel::Data data) {
  store(std::move(data));
  note_later_ends();
  connect_standbys();
}

// If all nodes that a client reaches forget the list of nodes, it has only its own settings. To rule that
// out, only one server ever loses its list.
void Server::store(RedisModel::Data data) {
  std::string voters = std::move(redis_.data.voters);
  redis_.data = std::move(data);
  if (world_.swarm.spares > 0 && index_ != 0) redis_.data.voters = std::move(voters);
}

void Server::note_later_ends() {
  for (const auto& [key, entry] : redis_.data.keys) {
    world_.very_late.insert(entry.owner);
    for (const auto& holder : entry.holders) world_.very_late.insert(holder.token);
  }
  for (const auto& [key, queue] : redis_.data.queues)
    for (const auto* entries : {&queue.entries, &queue.later})
      for (const auto& [waiter, queued] : *entries) world_.very_late.insert(queued.token);
}

void Server::save() {
  saved_ = redis_.data;
}

void Server::crash(Micros how_long, Memory memory) {
  if (state_ == State::down) return;
  world_.trace(world_.queue.now(), "node", index_, "down for us", how_long.count());
  shut_down();
  world_.queue.after(how_long, [this, memory] { come_up(memory); });
}

void Server::shut_down() {
  state_ = State::down;
  replicas_.close_all();
  replicas_.resume();
  replicas_.reset_statistics();
  standbys_ = 0;
  for (auto& c : connections_) {
    c->kill_leftovers();
    c->sever(true);
  }
  connections_.clear();
  for (auto& subscription : subscriptions_) subscription->sever(true);
  subscriptions_.clear();
}

void Server::retire() {
  redis_.data.settles_until =
      std::chrono::floor<core::Millis>(redis_.clock.read(world_.queue.now())) + core::kSettlesForEver;
}

void Server::switch_off() {
  off_ = true;
  crash(0us, Memory::kept);
}

void Server::come_up(Memory memory) {
  if (off_) return;
  state_ = State::up;
  const auto now = world_.queue.now();
  loading_until_ = dice_.coin() ? now : now + dice_.skewed(300ms);
  redis_.identity = {new_id(), new_id(), false, true, 0, false, 0};
  has_backlog_ = has_backlog_ && memory != Memory::none;
  redis_.identity.second_replid = redis_.identity.from_snapshot = has_backlog_;
  replicas_.is_relay = false;
  switch (memory) {
    case Memory::kept:
      world_.trace(now, "node", index_, "up");
      connect_standbys();
      break;
    case Memory::old:
      take(saved_);
      forget("up with old memory");
      break;
    case Memory::none:
      store({});
      forget("up without memory");
      break;
  }
}

void Server::flush() {
  if (state_ != State::up || demoted()) return;
  store({});
  forget("flushed");
}

void Server::demote(Micros how_long, Server* source) {
  if (state_ == State::down || demoted()) return;
  auto& self = redis_.identity;
  self.master = self.from_snapshot = false;
  replicas_.close_all();
  writable_replica_ = dice_.coin();
  const auto ttl = self.run_id;
  world_.trace(world_.queue.now(), "node", index_, "demoted");
  const auto same = [this, ttl] {
    return state_ != State::down && redis_.identity.run_id == ttl && demoted();
  };
  if (dice_.chance(800000)) {
    world_.queue.after(dice_.between(1us, how_long), [this, same, source] {
      if (!same()) return;
      redis_.identity.history = new_id();  // a replica takes over the replication id of its master
      redis_.identity.second_replid = false;
      take(source != nullptr ? redis_.translated(source->redis_, world_.queue.now()) : saved_);
      forget("has another's data");
    });
  }
  world_.queue.after(how_long, [this, same] {
    if (same()) promote();
  });
}

void Server::redirect(Server* to) {
  world_.trace(world_.queue.now(), "the address of node", index_, "leads to node",
               to != nullptr ? to->index_ : index_);
  alias_of_ = to;
  note_later_ends();
  for (const auto& connection : connections()) connection->sever(false);
  for (const auto& subscription : subscriptions_) subscription->sever(false);
}

void Server::replicate_foreign_master() {
  if (state_ != State::up) return;
  const core::Deployment theirs("foreign");
  redis_.identity.master = writable_replica_ = false;
  replicas_.close_all();
  redis_.identity.history = new_id();
  store({});
  redis_.data.mark = {new_id(), redis_.identity.history, 0, {1, 1s, theirs}};
  redis_.data.voters = core::format_voters({new_id(), 0, theirs, {0, 0, 0, {{{"elsewhere"}, false}}}});
  forget("replicates a foreign master");
}

// Switches on a policy that evicts keys, and switches it off again later. Clients read the policy only once a
// second, so they may never see it.
void Server::evict_for(Micros how_long) {
  if (state_ == State::down || demoted() || evicts()) return;
  redis_.identity.evicts = true;
  const auto ttl = redis_.identity.run_id;
  const auto same = [this, ttl] { return redis_.identity.run_id == ttl && state_ != State::down; };
  world_.trace(world_.queue.now(), "node", index_, "has an evicting policy");
  for (int i = 0; i < 3; ++i) {
    world_.queue.after(dice_.between(0us, how_long), [this, same] {
      if (same()) evict_some();
    });
  }
  world_.queue.after(how_long, [this, same] {
    if (!same()) return;
    redis_.identity.evicts = false;
    world_.trace(world_.queue.now(), "node", index_, "evicts no more");
  });
}

void Server::evict_and_reset() {
  if (state_ != State::up || demoted()) return;
  evict_some();
  if (dice_.coin()) return;
  redis_.identity.lost = 0;
  redis_.identity.has_receipt = false;
  world_.trace(world_.queue.now(), "node", index_, "resets its statistics");
}

void Server::evict_some() {
  auto& data = redis_.data;
  auto gone = static_cast<std::int64_t>(std::erase_if(data.keys, [&](const auto&) { return dice_.coin(); }));
  if (dice_.chance(300000)) gone += std::exchange(data.settles_until, std::nullopt) ? 1 : 0;
  gone += static_cast<std::int64_t>(std::erase_if(data.counters, [&](const auto&) { return dice_.coin(); }));
  gone += static_cast<std::int64_t>(std::erase_if(data.queues, [&](const auto&) { return dice_.coin(); }));
  gone += static_cast<std::int64_t>(std::erase_if(data.values, [&](const auto&) { return dice_.coin(); }));
  if (dice_.chance(200000) && !redis_.is_volatile) gone += std::exchange(data.mark, std::nullopt) ? 1 : 0;
  if (gone == 0) return;
  redis_.identity.lost += gone;
  world_.dropped_keys_at = world_.queue.now();
  forget("evicts");
}

void Server::step_clock(Micros by) {
  const auto now = world_.queue.now();
  const bool settling = redis_.settling(now);
  redis_.clock.step(by);
  stepped_at_ = now;
  last_step_ = now;
  if (by > 0us) {
    forget("steps its clock forward");
    // Redis removes expired keys some time after they expire, or when a client reads them. So remove them
    // only in half of the cases.
    if (dice_.coin()) redis_.keys(now);
  } else {
    stepped_back_at_ = now;
    note_later_ends();
    world_.trace(now, "node", index_, "steps its clock back", settling ? "while it settles" : "");
  }
}

void Server::slew_clock(std::int64_t ppm) {
  redis_.clock.slew(world_.queue.now(), ppm);
}

void Server::slow_down(Micros how_long, Micros by) {
  slow_until_ = world_.queue.now() + how_long;
  slow_by_ = by;
  world_.trace(world_.queue.now(), "node", index_, "slow by us", by.count());
}

Micros Server::slowness() const {
  return world_.queue.now() < slow_until_ ? slow_by_ : 0us;
}

bool Server::may_vote() {
  const auto now = world_.queue.now();
  const bool remembers = !forgot_at_ || now >= *forgot_at_ + Micros{world_.swarm.max_ttl};
  return !demoted() && remembers && !redis_.settling(now);
}

Micros Server::clock_seen_from() const {
  if (!last_step_) return Micros{-1};
  return *last_step_ + world_.swarm.longest_answer();
}

bool Server::stepped_unseen() const {
  return stepped_at_ && world_.queue.now() < *stepped_at_ + Micros{world_.swarm.max_ttl} * 102 / 100;
}

bool Server::may_be_distrusted() const {
  const Micros duration = world_.swarm.longest_answer() + core::max_key_lifetime(world_.swarm.max_ttl);
  return stepped_back_at_ && world_.queue.now() < *stepped_back_at_ + duration;
}

core::Verification Server::introduce() {
  show_replicas();
  auto found = redis_.verify(world_.queue.now());
  if (world_.queue.now() < loading_until_) found.reading.failed = Cause::loading;
  if (!has_slot_ || is_migrating_) found.reading.failed = Cause::no_owner;
  return found;
}

}  // namespace redlock::sim
