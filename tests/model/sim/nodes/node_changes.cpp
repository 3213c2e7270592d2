#include "tests/model/sim/nodes/node_changes.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "lock/core/vote/quorum.h"

namespace redlock::sim {

using namespace std::chrono_literals;
using core::Micros;
using core::Millis;

NodeChanges::NodeChanges(World& world, std::vector<std::unique_ptr<Server>>& servers)
    : world_(world), servers_(servers), dice_(world.dice_for(World::Luck::lists, 0)) {
  const int all = world.swarm.nodes + world.swarm.spares;
  for (int i = 0; i < all; ++i) (i < world.swarm.nodes ? nodes_ : spare_).push_back(i);
  earlier_.push_back(nodes_);
}

void NodeChanges::plan() {
  if (world_.swarm.replace_every == 0us) return;
  world_.queue.after(dice_.between(1us, world_.swarm.replace_every * 2), [this] {
    if (world_.calm()) return;
    begin();
    plan();
  });
}

// A client with an old list must still have a majority, so only a minority is ever replaced.
void NodeChanges::begin() {
  if (now_ || spare_.empty() || static_cast<int>(earlier_.size()) > (world_.swarm.nodes - 1) / 2) return;
  now_ = {nodes_[1 + dice_.below(nodes_.size() - 1)], spare_.back()};
  spare_.pop_back();
  world_.trace(world_.queue.now(), "node", now_->from, "is to be replaced by node", now_->to);
  step(true);
}

std::vector<core::SeenNode> NodeChanges::look(const std::vector<int>& who) {
  std::vector<core::SeenNode> seen;
  for (const int i : who) {
    Server& server = *servers_[static_cast<std::size_t>(i)];
    const auto found = server.introduce();
    core::SeenNode node{"node" + std::to_string(i)};
    node.answers = server.state() == Server::State::up && found.reading.failed == Cause::none &&
                   found.reading.master && (world_.calm() || dice_.chance(900000));
    if (node.answers) {
      node.server = found.server;
      node.voters = found.voters.value_or("");
      node.settles = found.reading.settling_left > core::kSettlesForEver / 2;
    }
    seen.push_back(std::move(node));
  }
  return seen;
}

void NodeChanges::step(bool may_stop) {
  const auto again = [&](Micros after) {
    world_.queue.after(after, [this] {
      if (now_ && !world_.calm()) step(true);
    });
  };
  std::vector<int> who = nodes_;
  who.push_back(now_->to);
  const auto old_node = static_cast<std::size_t>(std::find(who.begin(), who.end(), now_->from) - who.begin());
  const auto now = world_.queue.now();
  const auto longest = Micros{core::settle_time(world_.swarm.max_ttl, Millis{0})};
  const auto seen = look(who);
  const bool waited = now_->left && now - *now_->left > longest;
  auto next = core::next_step(world_.swarm.settings().deployment, seen, old_node, who.size() - 1,
                              waited ? std::optional(now_->list) : std::nullopt);
  using Kind = core::ReplacementStep::Kind;
  // Whether the old node is switched off is for a person to say. So wait for its answer.
  const bool silent = !seen[old_node].answers && !waited && next.kind != Kind::done;
  if (next.kind == Kind::done) return done();
  if (next.replaced) now_->is_swapped = true;
  if (!waited && (next.kind != Kind::wait || silent)) now_->left.reset();
  if (!waited && next.kind == Kind::wait && !silent && !now_->left) {
    now_->left = now;
    now_->list = next.list;
  }
  if (next.retire && next.writes.empty()) servers_[static_cast<std::size_t>(now_->from)]->retire();
  for (const auto& [i, write] : next.writes) {
    // The person's program may end between any two requests.
    if (may_stop && dice_.chance(50000)) {
      now_->left.reset();
      return again(dice_.skewed(4s) + 1ms);
    }
    const int server = who[i];
    const std::string stored = servers_[static_cast<std::size_t>(server)]->redis().write_voters(write);
    world_.trace(now, "node", server, "gets the list", stored);
  }
  again(dice_.skewed(300ms) + 1ms);
}

bool NodeChanges::is_member(int server) const {
  if (now_ && now_->is_swapped && (server == now_->from || server == now_->to)) return server == now_->to;
  return world_.swarm.spares == 0 || std::ranges::count(nodes_, server) > 0;
}

void NodeChanges::done() {
  world_.trace(world_.queue.now(), "node", now_->from, "was replaced by node", now_->to);
  std::replace(nodes_.begin(), nodes_.end(), now_->from, now_->to);
  earlier_.push_back(nodes_);
  if (dice_.coin()) servers_[static_cast<std::size_t>(now_->from)]->switch_off();
  now_.reset();
}

void NodeChanges::finish(const std::function<void(Micros)>& run_until) {
  // A fault of the client may keep a replacement from ending. The calls that need the new node then fail.
  const auto limit = world_.queue.now() + 60s;
  while (now_ && world_.queue.now() < limit) {
    step(false);
    run_until(world_.queue.now() + 20ms);
  }
}

std::vector<int> NodeChanges::draw_list() {
  if (!world_.swarm.lists_vary() || world_.calm()) return nodes_;
  std::vector<int> list = dice_.coin() ? nodes_ : earlier_[dice_.below(earlier_.size())];
  // A client with a wrong server must be able to learn the list when it starts
  // (docs/reference/limitations.md).
  const bool forgotten = std::any_of(nodes_.begin(), nodes_.end(), [&](int server) {
    return servers_[static_cast<std::size_t>(server)]->redis().data.voters.empty();
  });
  if (forgotten || dice_.chance(400000)) return list;
  std::vector<int> others;
  for (int i = 0; i < static_cast<int>(servers_.size()); ++i)
    if (std::find(list.begin(), list.end(), i) == list.end()) others.push_back(i);
  list[dice_.below(list.size())] = others[dice_.below(others.size())];
  return list;
}

// A process with new names for all nodes takes a wrong server for one of them if that has no list
// (docs/reference/limitations.md). So the first node is never replaced, and keeps its name.
std::vector<std::string> NodeChanges::draw_names(const std::vector<int>& list) {
  const bool others = world_.swarm.lists_vary() && !world_.calm() && list.front() == 0 && dice_.coin();
  std::vector<std::string> names;
  for (const int server : list) {
    const std::string name = "node" + std::to_string(server);
    names.push_back(others && server != 0 && dice_.coin() ? "host/" + name : name);
  }
  return names;
}

bool NodeChanges::enough_in(const std::vector<int>& list) const {
  const auto common = std::count_if(list.begin(), list.end(), [&](int server) {
    return std::find(nodes_.begin(), nodes_.end(), server) != nodes_.end();
  });
  return common >= core::quorum_of(world_.swarm.nodes);
}

}  // namespace redlock::sim
