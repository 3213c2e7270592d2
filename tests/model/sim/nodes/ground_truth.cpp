#include "tests/model/sim/nodes/ground_truth.h"

#include <algorithm>
#include <string_view>
#include <utility>

#include "lock/core/vote/quorum.h"

namespace redlock::sim {
namespace {

constexpr std::string_view kPrefix = "lock:";

bool works(Server& server) {
  return server.state() == Server::State::up && server.may_vote() && server.slowness() == core::Micros{0};
}

}  // namespace

GroundTruth::GroundTruth(World& world, const std::vector<std::unique_ptr<Server>>& servers,
                         const NodeChanges& changes)
    : world_(world), servers_(servers), changes_(changes) {
  if (!world.swarm.agents) return;
  world.on_request = [this](int node, int process, const std::string& key) {
    if (key != kPrefix) on_request(static_cast<std::size_t>(node), process, key);
  };
  world.on_data_loss = [this](int node) { on_data_loss(static_cast<std::size_t>(node)); };
}

GroundTruth::Copy GroundTruth::stored(std::size_t node, const std::string& key) const {
  const RedisModel& redis = servers_[node]->redis();
  const auto entry = redis.data.keys.find(key);
  if (entry == redis.data.keys.end()) return {};
  const core::Micros ttl = entry->second.expires + core::Millis{1} - redis.clock.read(world_.queue.now());
  if (ttl <= core::Micros{0}) return {};
  Copy copy{entry->second.shared() ? core::kOtherOwner : entry->second.owner, {}, world_.queue.now() + ttl};
  if (const auto value = redis.data.values.find(copy.token); value != redis.data.values.end()) {
    copy.version = value->second.record.version;
    copy.is_long = value->second.record.is_long() || ttl > core::max_key_lifetime(world_.swarm.max_ttl);
  }
  return copy;
}

void GroundTruth::on_request(std::size_t node, int process, const std::string& key) {
  LockFacts& lock = locks_[key];
  lock.copies.resize(servers_.size());
  Copy& copy = lock.copies[node];
  const Copy before = std::exchange(copy, stored(node, key));
  // A key that was renewed while nodes settled can outlive its record. That is no change by this request.
  const bool is_unchanged =
      copy.token == before.token && (copy.version == before.version || copy.version == core::Version{});
  copy.writer = is_unchanged ? before.writer : process;
  copy.is_damaged = is_unchanged && before.is_damaged;
  if (is_unchanged && copy.token != Token{}) lock.met_keys[process] = world_.queue.now();
  if (world_.swarm.only_a_minority) check_majority(lock);
}

void GroundTruth::check_majority(LockFacts& lock) {
  const core::Micros now = world_.queue.now();
  const int quorum = core::quorum_of(world_.swarm.nodes);
  std::map<Token, int> keys;
  int failed = 0;
  int most = 0;
  bool is_unattended = false;
  for (std::size_t node = 0; node < servers_.size(); ++node) {
    const Copy& copy = lock.copies[node];
    if (!works(*servers_[node])) {
      ++failed;
    } else if (copy.end >= now) {
      most = std::max(most, ++keys[copy.token]);
      is_unattended = is_unattended || copy.version == core::Version{} || dead_.contains(copy.writer);
    }
  }
  if (world_.swarm.nodes - failed < quorum) lock.few_voters = now;
  if (most == 0 || most >= quorum || most + failed < quorum) return;
  lock.undecided = now;
  if (is_unattended) lock.unattended = now;
}

GroundTruth::Circumstances GroundTruth::since(core::Micros sent, int process, const std::string& name) {
  const LockFacts& lock = locks_[std::string(kPrefix) + name];
  const auto met = lock.met_keys.find(process);
  return {met != lock.met_keys.end() && met->second >= sent, lock.undecided >= sent, lock.unattended >= sent,
          lock.few_voters >= sent};
}

// With `intact`, only undamaged keys of this or a later version count.
int GroundTruth::count_copies(const LockFacts& lock, const Copy& like, bool intact) const {
  int count = 0;
  for (int server = 0; const Copy& copy : lock.copies)
    if (changes_.is_member(server++) && copy.token == like.token &&
        (!intact || (copy.version >= like.version && !copy.is_damaged)))
      ++count;
  return count;
}

void GroundTruth::on_data_loss(std::size_t node) {
  const int quorum = core::quorum_of(world_.swarm.nodes);
  for (auto& [key, lock] : locks_) {
    lock.copies.resize(servers_.size());
    Copy& copy = lock.copies[node];
    const Copy before = std::exchange(copy, stored(node, key));
    copy.writer = before.writer;
    copy.is_damaged = servers_[node]->clock_was_stepped() ||
                      (copy.token == before.token && copy.end + core::Millis{20} < before.end);
    const bool was_long = before.is_long || (copy.is_long && copy.token == before.token);
    const bool is_lost = was_long && count_copies(lock, before, true) < quorum;
    const bool is_revived =
        copy.is_long && copy.token != before.token && count_copies(lock, copy, false) >= quorum;
    if (is_lost || is_revived) note_data_loss(key, lock);
  }
}

void GroundTruth::note_data_loss(const std::string& key, const LockFacts& lock) {
  DataLoss loss{key.substr(kPrefix.size()), world_.queue.now(), {}};
  for (std::size_t node = 0; node < servers_.size(); ++node) {
    const auto& values = servers_[node]->redis().data.values;
    if (const auto value = values.find(lock.copies[node].token); value != values.end())
      loss.bodies.insert(value->second.record.body);
  }
  world_.trace(loss.at, "DATA LOSS", key);
  data_losses_.push_back(std::move(loss));
}

}  // namespace redlock::sim
