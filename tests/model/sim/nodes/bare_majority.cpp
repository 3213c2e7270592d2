#include "model/sim/nodes/bare_majority.h"

#include <algorithm>
#include <map>
#include <string_view>

#include "core/vote/quorum.h"

namespace redlock::sim {
namespace {

constexpr std::string_view kPrefix = "lock:";
constexpr core::Micros kLookEvery{10'000};

bool works(Server& server) {
  return server.state() == Server::State::up && server.may_vote() && server.slowness() == core::Micros{0};
}

}  // namespace

bool BareMajority::has(Server& server, const std::string& key, Token token) const {
  const auto& keys = server.redis().keys(world_.queue.now());
  const auto found = keys.find(key);
  return found != keys.end() && found->second.owner == token;
}

bool BareMajority::is_undecided(const std::string& key, Token token) const {
  int holders = 0;
  int failed = 0;
  for (const auto& server : servers_) {
    if (!works(*server)) ++failed;
    if (works(*server) && has(*server, key, token)) ++holders;
  }
  const int quorum = core::quorum_of(world_.swarm.nodes);
  return holders > 0 && holders < quorum && holders + failed >= quorum;
}

bool BareMajority::is_undecided(const std::string& name) const {
  if (!world_.swarm.only_a_minority) return false;
  const std::string key = std::string(kPrefix) + name;
  return std::any_of(servers_.begin(), servers_.end(), [&](const auto& server) {
    const auto& keys = server->redis().data.keys;
    const auto found = keys.find(key);
    return found != keys.end() && is_undecided(key, Token{found->second.owner});
  });
}

bool BareMajority::is_blocked(const std::string& name) const {
  return is_undecided(name) && std::all_of(servers_.begin(), servers_.end(), [&](const auto& server) {
           return !works(*server) ||
                  server->redis().keys(world_.queue.now()).contains(std::string(kPrefix) + name);
         });
}

void BareMajority::after_death(const std::function<void(const std::string&)>& lost) {
  if (!world_.swarm.only_a_minority) return;
  std::map<Token, std::string> long_locks;
  for (const auto& server : servers_)
    for (const auto& [token, listed] : server->redis().data.long_locks) long_locks.emplace(token, listed.key);
  for (const auto& lock : long_locks) {
    const auto has_it = [&](const auto& server) { return has(*server, lock.second, lock.first); };
    if (std::all_of(servers_.begin(), servers_.end(), has_it)) continue;
    orphans_.push_back({lock.second, lock.first, world_.queue.now() + world_.swarm.max_ttl / 2, lost});
    watch(orphans_.size() - 1);
  }
}

void BareMajority::watch(std::size_t index) {
  const Orphan& orphan = orphans_[index];
  if (is_undecided(orphan.key, orphan.token)) return orphan.lost(orphan.key.substr(kPrefix.size()));
  if (world_.queue.now() < orphan.until) world_.queue.after(kLookEvery, [this, index] { watch(index); });
}

}  // namespace redlock::sim
