#include "tests/model/sim/nodes/ground_truth.h"

#include <algorithm>
#include <string_view>
#include <utility>

#include "agent/keeper/state/contents.h"
#include "agent/keeper/state/value.h"
#include "lock/core/vote/quorum.h"

namespace redlock::sim {
namespace {

constexpr std::string_view kPrefix = "lock:";
constexpr core::Micros kSampleInterval{100'000};
constexpr core::Micros kSettled{1'500'000};

bool works(Server& server) {
  return server.state() == Server::State::up && server.may_vote() && server.slowness() == core::Micros{0};
}

}  // namespace

GroundTruth::GroundTruth(World& world, const std::vector<std::unique_ptr<Server>>& servers,
                         const NodeChanges& changes)
    : world_(world), servers_(servers), changes_(changes) {
  if (world.swarm.is_slow())
    world.on_request = [this](int /*node*/, int /*process*/, const std::string& key) {
      note_split_votes(key);
    };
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
  if (const auto value = redis.data.values.find(copy.token); value != redis.data.values.end())
    copy.version = value->second.record.version;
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
  if (copy.token != before.token && before.end > world_.queue.now() + core::Millis{20})
    lock.released_by[before.token] = process;
  if (!servers_[node]->may_vote() || servers_[node]->may_be_distrusted())
    lock.met_settling[process] = world_.queue.now();
  if (copy.token == before.token && copy.token != Token{})
    lock.met_keys[process][copy.token][node] = world_.queue.now();
  if (world_.swarm.only_a_minority) check_majority(lock);
  if (!world_.swarm.has_replicas() || before.token == Token{} || servers_[node]->demoted()) return;
  if (copy.token != before.token) {
    lock.ended_on.emplace(before.token, node);
  } else if (copy.end > before.end + core::Millis{20} && !servers_[node]->may_vote()) {
    lock.lengthened_on.emplace(copy.token, node);
  }
}

std::vector<std::string> GroundTruth::revived_locks() const {
  const auto nodes = static_cast<std::size_t>(world_.swarm.nodes);
  std::vector<std::string> names;
  for (const auto& [key, lock] : locks_) {
    bool is_revived = false;
    for (const auto& [token, server] : lock.lengthened_on)
      for (auto [ended, last] = lock.ended_on.equal_range(token); ended != last; ++ended)
        is_revived = is_revived || (ended->second != server && ended->second % nodes == server % nodes);
    if (is_revived) names.push_back(key.substr(kPrefix.size()));
  }
  return names;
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
      is_unattended = is_unattended || copy.version == core::Version{} || dead_.contains(copy.writer) ||
                      (lock.released_by.contains(copy.token) && dead_.contains(lock.released_by[copy.token]));
    }
  }
  if (world_.swarm.nodes - failed < quorum) lock.few_voters = now;
  if (most == 0 || most >= quorum || most + failed < quorum) return;
  lock.undecided = now;
  if (is_unattended) lock.unattended = now;
}

int GroundTruth::count_met_keys(const LockFacts& lock, int process, core::Micros since) const {
  if (!lock.met_keys.contains(process)) return 0;
  int most = 0;
  for (const auto& [token, times] : lock.met_keys.at(process)) {
    const auto nodes = std::ranges::count_if(times, [&](const auto& time) { return time.second >= since; });
    if (nodes > 0 && core::is_for_poller(token)) return core::quorum_of(world_.swarm.nodes);
    most = std::max(most, static_cast<int>(nodes));
  }
  return most;
}

GroundTruth::Circumstances GroundTruth::since(core::Micros sent, int process, const std::string& name) {
  const std::string key = std::string(kPrefix) + name;
  const LockFacts& lock = locks_[key];
  const bool met_settling = lock.met_settling.contains(process) && lock.met_settling.at(process) >= sent;
  Circumstances met{count_met_keys(lock, process, sent), lock.undecided >= sent, lock.unattended >= sent,
                    lock.few_voters >= sent, met_settling};
  if (!world_.swarm.is_durable) return met;
  const int quorum = core::quorum_of(world_.swarm.nodes);
  int up = 0;
  std::map<Token, int> copies;
  for (std::size_t node = 0; node < servers_.size(); ++node) {
    const Server& server = *servers_[node];
    if (server.state() != Server::State::up || server.ready_since() + 2 * world_.swarm.reconnect_max > sent)
      continue;
    met.reached = ++up >= quorum;
    if (const Token token = stored(node, key).token; token != Token{} && ++copies[token] >= quorum)
      met.reached_copies = true;
  }
  return met;
}

void GroundTruth::note_split_votes(const std::string& key) {
  std::map<Token, int> keys;
  for (std::size_t node = 0; node < servers_.size(); ++node)
    if (const Token token = stored(node, key).token;
        token != Token{} && ++keys[token] >= core::quorum_of(world_.swarm.nodes))
      return;
  if (keys.size() > 1) splits_.emplace(key, world_.queue.now());
}

bool GroundTruth::were_votes_split(const std::string& name, core::Micros from, core::Micros to) const {
  const std::string key = std::string(kPrefix) + name;
  return splits_.lower_bound({key, from}) != splits_.upper_bound({key, to});
}

// ---- samples

std::optional<std::string> GroundTruth::holder_of(const std::string& key) const {
  std::map<Token, std::vector<std::pair<core::Version, std::size_t>>> copies;
  for (std::size_t node = 0; node < servers_.size(); ++node) {
    // A former master keeps its outdated data in this model.
    const bool was_replaced = world_.swarm.has_replicas() && servers_[node]->demoted();
    if (const Copy copy = stored(node, key);
        copy.token != Token{} && changes_.is_member(static_cast<int>(node)) && !was_replaced)
      copies[copy.token].emplace_back(copy.version, node);
  }
  for (const auto& [token, versions] : copies) {
    if (std::ssize(versions) < core::quorum_of(world_.swarm.nodes)) continue;
    const auto& values = servers_[std::ranges::max(versions).second]->redis().data.values;
    const auto value =
        values.contains(token) ? keeper::read_body(values.at(token).record.body) : std::nullopt;
    if (value) return keeper::read_contents(value->text).owner();
  }
  return std::nullopt;
}

void GroundTruth::watch() {
  if (std::exchange(is_watching_, true)) return;
  take_sample();
}

void GroundTruth::take_sample() {
  if (!is_watching_) return;
  int voters = 0;
  core::Micros up_for = core::Micros::max();
  for (const auto& server : servers_) {
    if (!changes_.is_member(server->index())) continue;
    voters += works(*server) ? 1 : 0;
    const bool is_up = server->state() == Server::State::up;
    up_for = std::min(up_for, is_up ? world_.queue.now() - server->ready_since() : core::Micros{0});
  }
  const bool was_settled =
      up_for > 2 * kSampleInterval && voters >= core::quorum_of(world_.swarm.nodes) && !samples_.empty();
  Sample sample{world_.queue.now(), up_for,
                was_settled ? samples_.back().settled_for + kSampleInterval : core::Micros{0}};
  for (const auto& [key, lock] : locks_)
    if (auto holder = holder_of(key)) sample.holders[key.substr(kPrefix.size())] = std::move(*holder);
  samples_.push_back(std::move(sample));
  world_.queue.after(kSampleInterval, [this] { take_sample(); });
}

void GroundTruth::await_settling(core::Micros limit) {
  watch();
  // A key that was lengthened while the nodes settled shows only after max_ttl whether its lock lasts longer.
  const core::Micros needed = kSettled + (world_.swarm.is_durable ? world_.swarm.max_ttl : core::Millis{0});
  const core::Micros earliest = world_.queue.now() + kSettled;
  while (world_.queue.now() < limit &&
         (world_.queue.now() < earliest || samples_.back().settled_for < needed))
    world_.queue.run_until(world_.queue.now() + kSampleInterval);
  is_watching_ = false;
}

void GroundTruth::on_data_loss(std::size_t node) {
  for (auto& [key, lock] : locks_) {
    lock.copies.resize(servers_.size());
    const int writer = lock.copies[node].writer;
    lock.copies[node] = stored(node, key);
    lock.copies[node].writer = writer;
  }
}

}  // namespace redlock::sim
