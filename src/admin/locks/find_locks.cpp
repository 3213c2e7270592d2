// Finds the locks that clients hold, by their keys on some of the nodes.
//
// A held lock has a key on a quorum q of the N nodes. So any N - q + 1 nodes together have a key of every
// held lock, and the other nodes need not be searched. The search uses the nodes that answer first. If one of
// them fails, another takes its place, and is searched from the beginning. A leftover key may be on any
// single node, so `redlock break` searches all of them. A node that cannot vote may have lost keys, so it
// counts as failed, but the keys that it has are kept.
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "admin/access/absence.h"
#include "admin/access/key_probe.h"
#include "admin/access/node_admin.h"
#include "admin/access/one_shot.h"
#include "admin/base/pattern.h"
#include "admin/locks/break_locks.h"
#include "lock/config/node_url_list.h"
#include "redlock/admin.h"

namespace redlock::admin {
namespace {

using Clock = std::chrono::steady_clock;

// How long it may take until a request to stop is noticed, and the time between two reports of the progress.
constexpr core::Millis kProgressEvery{100};

enum class Phase : std::uint8_t {
  greeted,    // was asked how many keys it has, and has not answered yet
  up,         // has answered, and can be searched
  searching,  // is searched now
  searched,
  failed
};

struct SearchedNode {
  Phase phase = Phase::greeted;
  NodeReport report;
  Clock::time_point since;  // the start of the search
  std::size_t read = 0;     // about how many keys have been read
  std::size_t keys = 0;     // how many keys the node has; 0: unknown
  std::vector<std::string> found;
};

class Search {
 public:
  Search(OneShot& shot, const ClientOptions& options, const FindOptions& call, bool on_all_nodes)
      : shot_(shot),
        options_(options),
        call_(call),
        pattern_(key_pattern(options.prefix, call.pattern)),
        nodes_(options.nodes.size()),
        needed_(nodes_.size() - nodes_.size() / 2),
        wanted_(on_all_nodes ? nodes_.size() : needed_) {}

  FoundLocks run();

 private:
  void greet(std::size_t i);
  void begin(std::size_t i);
  void step(std::size_t i, const std::string& from);
  void fail(std::size_t i, Cause cause, const std::string& text);
  bool is_over();
  bool reject_doubtful_nodes();
  void report_progress() const;
  [[nodiscard]] std::size_t count(Phase phase) const;
  [[nodiscard]] FoundLocks result();

  OneShot& shot_;
  const ClientOptions& options_;
  const FindOptions& call_;
  std::string pattern_;
  std::vector<SearchedNode> nodes_;
  std::size_t needed_;           // N - q + 1
  std::size_t wanted_;           // so many nodes are searched, if they answer
  std::vector<std::size_t> up_;  // in the order of their answers
  std::size_t next_up_ = 0;      // the first of `up_` that was not searched yet
};

std::size_t Search::count(Phase phase) const {
  return static_cast<std::size_t>(std::ranges::count(nodes_, phase, &SearchedNode::phase));
}

void Search::fail(std::size_t i, Cause cause, const std::string& text) {
  const bool silent = state_without_answer(cause) == KeyState::unreachable;
  nodes_[i].phase = Phase::failed;
  nodes_[i].report.vote = silent ? Vote::unknown : Vote::refused;
  nodes_[i].report.cause = cause;
  nodes_[i].report.text = text;
}

void Search::greet(std::size_t i) {
  nodes_[i].report.node = shot_.engine().labels()[i];
  nodes_[i].since = Clock::now();
  shot_.node(i).count_keys([this, i](const NodeAdmin::Size& size) {
    nodes_[i].report.elapsed = size.elapsed;
    if (size.cause != Cause::none) return fail(i, size.cause, size.text);
    nodes_[i].keys = size.keys;
    nodes_[i].phase = Phase::up;
    up_.push_back(i);
  });
}

void Search::begin(std::size_t i) {
  nodes_[i].phase = Phase::searching;
  nodes_[i].since = Clock::now();
  step(i, {});
}

// Asks for one page of keys, and for the next only when it has arrived. So the node serves other clients in
// between.
void Search::step(std::size_t i, const std::string& from) {
  shot_.node(i).find_keys(pattern_, from, [this, i](KeyPage page) {
    SearchedNode& node = nodes_[i];
    node.report.elapsed = std::chrono::duration_cast<core::Micros>(Clock::now() - node.since);
    if (page.cause != Cause::none) return fail(i, page.cause, page.text);
    node.found.insert(node.found.end(), std::make_move_iterator(page.keys.begin()),
                      std::make_move_iterator(page.keys.end()));
    node.read += kKeysPerPage;
    if (!page.next.empty()) return step(i, page.next);
    node.phase = Phase::searched;
    node.report.vote = Vote::granted;
  });
}

// Begins to search further nodes if they are needed. Returns true if no node is left that could help.
bool Search::is_over() {
  if (call_.stop.stop_requested()) return true;
  std::size_t useful = count(Phase::searching) + count(Phase::searched);
  for (; useful < wanted_ && next_up_ < up_.size(); ++useful) begin(up_[next_up_++]);
  if (count(Phase::searched) >= wanted_) return true;
  return count(Phase::searching) == 0 && count(Phase::greeted) == 0;
}

// Returns whether there were any.
bool Search::reject_doubtful_nodes() {
  const core::NodeSet searched =
      core::NodeSet::first(static_cast<int>(nodes_.size())).where([&](core::Node node) {
        return nodes_[core::position(node)].phase == Phase::searched;
      });
  const Doubts doubts = ask_for_doubts(shot_, options_, searched);
  const core::NodeSet doubtful =
      searched.where([&](core::Node node) { return doubts[core::position(node)].has_value(); });
  doubtful.each([&](core::Node node) {
    const NodeKey& doubt = *doubts[core::position(node)];
    fail(core::position(node), doubt.cause, doubt.text);
  });
  return !doubtful.empty();
}

// Reports the node that has most keys left, since its search will end last.
void Search::report_progress() const {
  if (!call_.progress) return;
  const auto left = [](const SearchedNode& node) { return node.keys - std::min(node.read, node.keys); };
  const SearchedNode* last = nullptr;
  for (const SearchedNode& node : nodes_)
    if (node.phase == Phase::searching && (last == nullptr || left(node) > left(*last))) last = &node;
  if (last == nullptr) return call_.progress(0, 0);
  call_.progress(last->keys == 0 ? last->read : std::min(last->read, last->keys), last->keys);
}

FoundLocks Search::result() {
  FoundLocks found;
  found.complete = count(Phase::searched) >= needed_ && !call_.stop.stop_requested();
  std::vector<std::string> keys;
  for (SearchedNode& node : nodes_) {
    if (node.phase != Phase::greeted && node.phase != Phase::up)
      found.nodes.push_back(std::move(node.report));
    keys.insert(keys.end(), std::make_move_iterator(node.found.begin()),
                std::make_move_iterator(node.found.end()));
  }
  std::sort(keys.begin(), keys.end());
  keys.erase(std::unique(keys.begin(), keys.end()), keys.end());
  for (const std::string& key : keys)
    if (auto name = LockName::make(key.substr(options_.prefix.size())))
      found.names.push_back(std::move(*name));
  return found;
}

FoundLocks Search::run() {
  for (std::size_t i = 0; i < nodes_.size(); ++i) greet(i);
  do {
    while (!shot_.engine().run_until([this] { return is_over(); }, kProgressEvery)) report_progress();
  } while (!call_.stop.stop_requested() && reject_doubtful_nodes());
  return result();
}

expected<FoundLocks, Error> search_for_locks(const ClientOptions& given, const FindOptions& call,
                                             bool on_all_nodes) {
  const ClientOptions options = options::with_split_nodes(given);
  if (call.pattern.empty()) return invalid("the pattern is empty; use '*' to match all locks");
  auto shot = OneShot::open_read_only(options);
  if (!shot) return unexpected<Error>(std::move(shot.error()));
  return Search(*shot, options, call, on_all_nodes).run();
}

}  // namespace

bool was_searched_in_vain(const NodeReport& node) {
  return node.text.starts_with(kDoubtPrefix);
}

expected<FoundLocks, Error> find_locks(const ClientOptions& options, const FindOptions& call) {
  return search_for_locks(options, call, false);
}

expected<FoundLocks, Error> find_locks_and_leftovers(const ClientOptions& options, const FindOptions& call) {
  return search_for_locks(options, call, true);
}

}  // namespace redlock::admin
