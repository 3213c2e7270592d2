// Finds the leader by polling, because an expiring key sends no message. Each node is polled on its own, so a
// silent one delays nothing.
#include "redlock/leader.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "admin/access/absence.h"
#include "admin/access/node_admin.h"
#include "admin/access/one_shot.h"
#include "admin/base/unanswered.h"
#include "admin/base/verdict.h"
#include "lock/config/node_url_list.h"

namespace redlock {
namespace admin {
namespace {

constexpr core::Millis kLeaderPollInterval{100};

class LeaderPoll {
 public:
  expected<void, Error> open(const ClientOptions& options, std::string_view name) {
    if (auto valid = LockName::make(std::string(name)); !valid) return unexpected<Error>(valid.error());
    options_ = options::with_split_nodes(options);
    auto shot = OneShot::open_read_only(options_);
    if (!shot) return unexpected<Error>(std::move(shot.error()));
    key_ = options.prefix + std::string(name);
    nodes_.resize(shot->size());
    shot_.emplace(std::move(*shot));
    return {};
  }

  // Asks each node that has answered its previous request, and waits for one interval or until `done`.
  void poll(const std::function<bool()>& done) {
    for (std::size_t n = 0; n < nodes_.size(); ++n)
      if (!std::exchange(nodes_[n].is_asked, true)) ask(n);
    shot_->engine().run_until(done, kLeaderPollInterval);
  }

  [[nodiscard]] bool has_result() { return std::ranges::all_of(nodes_, &Polled::has_answered) || result(); }

  [[nodiscard]] LeaderResult result() {
    Inspection lock;
    for (const Polled& node : nodes_) lock.nodes.push_back(node.key);
    set_verdict(lock);
    if (lock.verdict != Verdict::held) apply_doubts(doubts(), lock);
    if (lock.verdict == Verdict::uncertain) return unexpected<Error>(unanswered(reports(lock)));
    // Readers and permit holders do not lead, and a key without expiry is not a lock.
    if (lock.verdict != Verdict::held || !lock.holders.empty() || !lock.time_left) return std::nullopt;
    // Keep what is known about the same leader, since a node may lose its note or still have an earlier one.
    if (leader_.token != lock.owner) leader_ = {lock.owner};
    for (const Polled& node : nodes_)
      if (node.key.owner == lock.owner && node.info && node.info->fencing_token >= leader_.fencing_token)
        leader_ = {lock.owner, node.info->value.value_or(""), node.info->fencing_token, node.info->host};
    return leader_;
  }

 private:
  struct Polled {
    NodeKey key{};
    std::optional<HolderInfo> info{};  // about key.owner
    bool has_answered = false;
    bool is_asked = false;
    std::optional<NodeProbe> probe{};  // read after `key`, if that is missing
  };

  void ask(std::size_t n) {
    NodeAdmin& node = shot_->node(n);
    node.read_key(key_, [this, n, &node](const NodeKey& key) {
      const auto finish = [this, n, key](const std::vector<HolderAnswer>& found) {
        nodes_[n] = {key, found.empty() ? std::nullopt : found.front().holders.front(), true};
      };
      if (key.state == KeyState::free && options_.guard.enabled)
        return node.verify([this, n, key](NodeProbe probe) {
          nodes_[n] = {key, {}, true, false, std::move(probe)};
        });
      if (key.state != KeyState::held || !key.holders.empty()) return finish({});
      node.describe({HolderQuestion{key_, {key.owner}}}, finish);
    });
  }

  Doubts doubts() {
    std::vector<NodeProbe> probes(nodes_.size());
    for (std::size_t n = 0; n < nodes_.size(); ++n)
      nodes_[n].probe ? void(probes[n] = *nodes_[n].probe) : probes[n].fail(Cause::timed_out, {});
    return doubts_of(std::move(probes), options_, shot_->engine());
  }

  std::vector<NodeReport> reports(const Inspection& lock) {
    std::vector<NodeReport> all;
    for (const std::string& label : shot_->engine().labels()) {
      const NodeKey& key = lock.nodes[all.size()];
      const Cause answer = key.state == KeyState::free ? Cause::missing : Cause::held;
      all.push_back({label, key.state == KeyState::unreachable ? Vote::unknown : Vote::refused,
                     key.cause == Cause::none ? answer : key.cause, key.text, key.elapsed, key.time_left});
    }
    return all;
  }

  ClientOptions options_;
  std::string key_;
  std::vector<Polled> nodes_;
  Leader leader_;
  std::optional<OneShot> shot_;  // the last member, since closing it answers pending requests
};

bool is_same_state(const LeaderResult& a, const LeaderResult& b) {
  return a && b ? *a == *b : !a && !b && a.error().code == b.error().code;
}

}  // namespace
}  // namespace admin

LeaderResult find_leader(const ClientOptions& options, std::string_view name) {
  admin::LeaderPoll nodes;
  if (auto opened = nodes.open(options, name); !opened) return unexpected<Error>(std::move(opened.error()));
  while (!nodes.has_result()) nodes.poll([&nodes] { return nodes.has_result(); });
  return nodes.result();
}

expected<void, Error> watch_leader(const ClientOptions& options, std::string_view name,
                                   const std::function<void(const LeaderResult&)>& changed,
                                   const std::stop_token& stop) {
  admin::LeaderPoll nodes;
  if (auto opened = nodes.open(options, name); !opened) return opened;
  std::optional<LeaderResult> reported;
  const auto has_changed = [&] {
    return nodes.has_result() && !(reported && admin::is_same_state(*reported, nodes.result()));
  };
  const auto is_stopped = [&stop] { return stop.stop_requested(); };
  while (!is_stopped()) {
    nodes.poll(is_stopped);
    if (!has_changed()) continue;
    // Read once more: a new leader stores its value and fencing token a round trip after it gets the lock.
    nodes.poll(is_stopped);
    if (has_changed() && !is_stopped()) changed(reported.emplace(nodes.result()));
  }
  return {};
}

}  // namespace redlock
