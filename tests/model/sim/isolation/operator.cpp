#include "tests/model/sim/isolation/operator.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "admin/rules/settings_change.h"
#include "lock/core/vote/validity.h"

namespace redlock::sim {

using namespace std::chrono_literals;
using core::Micros;
using core::Millis;

std::vector<std::string> node_names(const std::vector<int>& servers) {
  std::vector<std::string> names;
  for (const int server : servers) names.push_back("node" + std::to_string(server));
  return names;
}

Operator::Operator(World& world, std::vector<std::unique_ptr<Server>>& servers)
    : world_(world), servers_(servers), dice_(world.dice_for(World::Luck::isolation, 1)) {}

void Operator::after(Micros delay, std::function<void()> step) {
  ++steps_;
  world_.queue.after(delay + dice_.skewed(20ms), [this, step = std::move(step)] {
    step();
    --steps_;
  });
}

bool Operator::mark(int i, const core::DeploymentSettings& settings, const std::string& list) {
  if (!answers(i)) return false;
  const core::Verification found = read(i);
  core::GuardOrder order;
  order.mark = {found.server, found.reading.history, found.reading.lost, settings};
  server(i).redis().reconfigure(world_.queue.now(), order);
  server(i).redis().data.voters = list;
  world_.trace(world_.queue.now(), "the operator marks node", i, "for", settings.deployment.view());
  return true;
}

bool Operator::restore(const std::vector<int>& nodes, const core::DeploymentSettings& settings) {
  if (steps_ > 0) return true;
  std::vector<int> right;
  std::vector<int> wrong;
  for (const int i : nodes) {
    const core::Reading reading = read(i).reading;
    if (answers(i) && reading.mark_state != core::MarkState::missing)
      (reading.mark.settings == settings ? right : wrong).push_back(i);
  }
  if (wrong.empty()) return false;
  if (right.size() > nodes.size() / 2) {
    heal(wrong.front(), settings, *read(right.front()).voters);
  } else {
    reconfigure(nodes, settings);
  }
  return true;
}

void Operator::heal(int node, const core::DeploymentSettings& settings, const std::string& list) {
  const core::Verification found = read(node);
  const auto ours = core::parse_voters(list);
  const Millis wait = core::wait_before_healing(found, settings, ours ? &ours->list : nullptr);
  const core::DeploymentSettings closed = core::closed_settings(settings, {&found, 1});
  if (wait > 0ms) mark(node, closed, "");
  after(wait, [=, this] {
    const bool unchanged = wait == 0ms || read(node).reading.mark.settings == closed;
    if (unchanged && mark(node, settings, "")) on_healed();
  });
}

void Operator::reconfigure(const std::vector<int>& nodes, const core::DeploymentSettings& settings) {
  if (!std::all_of(nodes.begin(), nodes.end(), [this](int i) { return answers(i); })) return;
  std::vector<core::Verification> found;
  for (const int i : nodes) found.push_back(read(i));
  const std::vector<std::string> names = node_names(nodes);
  if (core::dropped_nodes(found, names).are_majority)
    for (const auto& other : servers_)
      if (std::find(nodes.begin(), nodes.end(), other->index()) == nodes.end()) other->switch_off();
  core::VoterRecord record{{}, {}, settings.deployment, {dice_.next(), 0, 0, {}}};
  for (const std::string& name : names) record.list.nodes.push_back({{name}, false});
  mark_all(nodes, core::closed_settings(settings, found), record,
           [=, this] { mark_all(nodes, settings, record, [] {}); });
}

void Operator::mark_all(const std::vector<int>& nodes, const core::DeploymentSettings& settings,
                        const core::VoterRecord& record, const std::function<void()>& then) {
  const auto missing = std::make_shared<std::size_t>(nodes.size());
  for (std::size_t place = 0; place < nodes.size(); ++place)
    after(0us, [=, this] {
      const core::VoterRecord copy{read(nodes[place]).server, place, record.deployment, record.list};
      if (mark(nodes[place], settings, core::format_voters(copy)) && --*missing == 0) then();
    });
}

// As in admin/locks/break_lock.cpp. Without a majority, keys that replaced those of the holder are left to
// expire.
void Operator::break_lock(const std::vector<int>& nodes, const std::string& key) {
  const Token token{dice_.next(), dice_.next()};
  world_.very_late.insert(token);
  world_.trace(world_.queue.now(), "the operator breaks", key);
  std::vector<int> taken;
  Millis longest{0};
  for (const int i : nodes) {
    if (!answers(i) || dice_.chance(200000)) continue;
    RedisModel& redis = server(i).redis();
    const Millis now = std::chrono::floor<Millis>(redis.clock.read(world_.queue.now()));
    RedisModel::Entry& entry = redis.data.keys[key];
    longest = std::max(longest, entry.expires - now);
    entry = {token, std::max(entry.expires, now + core::max_key_lifetime(world_.swarm.max_ttl) + 2s)};
    taken.push_back(i);
  }
  if (taken.size() <= nodes.size() / 2) return;
  const std::function<void()> remove_keys = [=, this] {
    for (const int i : taken)
      if (answers(i))
        server(i).redis().execute(world_.queue.now(), core::RemoveRequest{token, core::HandOver::not_queued},
                                  key);
  };
  world_.queue.after(longest + core::drift(longest), remove_keys);
}

}  // namespace redlock::sim
