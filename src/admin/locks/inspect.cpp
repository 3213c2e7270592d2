// Finds out who holds locks. Many locks are read in steps, so that the nodes serve other clients in between.
//
// All steps use the same connections, since a TLS handshake costs a node more than a step does. A silent node
// would delay each step by the timeout. So it is left out until it answers again.
#include <algorithm>
#include <iterator>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "admin/access/absence.h"
#include "admin/access/key_probe.h"
#include "admin/access/node_admin.h"
#include "admin/access/one_shot.h"
#include "admin/locks/inspect_promptly.h"
#include "lock/config/node_url_list.h"
#include "lock/core/vote/quorum.h"
#include "redlock/admin.h"

namespace redlock::admin {
namespace {

// A node gets a few commands for each lock, so the requests of a step stay below 100 KB.
constexpr std::size_t kLocksPerStep = 250;
// A step in which no quorum answers tells nothing about its locks. The next step then reconnects and asks all
// nodes again. This is the limit for such reconnects in a row.
constexpr int kFreshStarts = 3;

// Calls `fn(token, info)` for each holder of the lock.
template <class Fn>
void each_holder(Inspection& lock, Fn&& fn) {
  if (lock.verdict != Verdict::held) return;
  if (lock.holders.empty()) return fn(lock.owner, lock.info);
  for (Holder& holder : lock.holders) fn(holder.token, holder.info);
}

bool has_answered(const NodeKey& key) {
  return key.state != KeyState::unreachable && key.state != KeyState::refused;
}

// Fills in Inspection::info, Holder::info and Inspection::waiting from the holders' notes
// (lock/core/messages/holder_note.h) and the wait queues. Each node that has answered about the keys is asked
// once.
void describe_holders(OneShot& shot, const std::string& prefix, std::vector<Inspection>& inspections) {
  const auto answers = shot.ask_all<std::vector<HolderAnswer>>([&](std::size_t n, auto done) {
    std::vector<HolderQuestion> questions;
    for (Inspection& lock : inspections) {
      if (!has_answered(lock.nodes[n])) continue;
      HolderQuestion& question = questions.emplace_back();
      question.key = prefix + lock.name;
      each_holder(lock, [&](const std::string& token, const auto&) { question.tokens.push_back(token); });
    }
    if (questions.empty()) return done({});
    shot.node(n).describe(std::move(questions), std::move(done));
  });

  struct Waiting {
    std::size_t answers = 0;
    std::map<std::string, std::size_t> seen;  // by client: on how many nodes it waits
  };
  std::vector<Waiting> waiting(inspections.size());
  for (std::size_t n = 0; n < answers.size(); ++n) {
    auto answer = answers[n].begin();
    if (answer == answers[n].end()) continue;
    for (std::size_t i = 0; i < inspections.size(); ++i) {
      if (!has_answered(inspections[i].nodes[n])) continue;
      if (answer->waiting) ++waiting[i].answers;
      for (const std::string& client : answer->waiting.value_or(std::vector<std::string>{}))
        ++waiting[i].seen[client];
      auto found = answer->holders.begin();
      each_holder(inspections[i], [&](const std::string&, std::optional<HolderInfo>& info) {
        // If another process has adopted the lease, a node that was down may still have the older note.
        if (*found && (!info || (*found)->since > info->since)) info = *found;
        ++found;
      });
      ++answer;
    }
  }
  const auto quorum = static_cast<std::size_t>(core::quorum_of(static_cast<int>(answers.size())));
  for (std::size_t i = 0; i < inspections.size(); ++i) {
    if (waiting[i].answers < quorum) continue;
    const auto& seen = waiting[i].seen;
    inspections[i].waiting = static_cast<std::size_t>(
        std::count_if(seen.begin(), seen.end(), [&](const auto& one) { return one.second >= quorum; }));
  }
}

class Inspector {
 public:
  Inspector(const ClientOptions& options, Await await) : options_(options), await_(await) {}

  expected<void, Error> connect() {
    shot_.reset();
    left_out_.assign(options_.nodes.size(), std::nullopt);
    asked_.assign(options_.nodes.size(), false);
    auto shot = OneShot::open_read_only(options_);
    if (!shot) return unexpected<Error>(std::move(shot.error()));
    shot_.emplace(std::move(*shot));
    return {};
  }

  expected<std::vector<Inspection>, Error> step(std::span<const LockName> names) {
    if (steps_without_quorum_ > 0 && steps_without_quorum_ <= kFreshStarts)
      if (auto connected = connect(); !connected) return unexpected<Error>(std::move(connected.error()));
    ask_silent_nodes(options_.prefix + names.front().str());
    const LeftOut before = left_out_;  // a node may come back during the step
    auto inspections = probe_keys(*shot_, options_, names, before, await_);
    note_silent_nodes(inspections.back(), before);
    describe_holders(*shot_, options_.prefix, inspections);
    if (await_ == Await::all) doubt_missing_keys(inspections);
    return inspections;
  }

 private:
  // Held locks need no further request.
  void doubt_missing_keys(std::vector<Inspection>& inspections) {
    const auto is_open = [](const Inspection& lock) { return lock.verdict != Verdict::held; };
    if (std::ranges::none_of(inspections, is_open)) return;
    const auto has_answered_any = [&](core::Node node) {
      return std::ranges::any_of(inspections, [&](const Inspection& lock) {
        return has_answered(lock.nodes[core::position(node)]);
      });
    };
    const Doubts doubts = ask_for_doubts(
        *shot_, options_, core::NodeSet::first(static_cast<int>(shot_->size())).where(has_answered_any));
    for (Inspection& lock : inspections)
      if (is_open(lock)) apply_doubts(doubts, lock);
  }

  // Sends a request to each node that is left out, without waiting for the answer. A node that answers is
  // included again.
  void ask_silent_nodes(const std::string& key) {
    for (std::size_t n = 0; n < left_out_.size(); ++n) {
      if (!left_out_[n] || asked_[n]) continue;
      asked_[n] = true;
      shot_->node(n).read_key(key, [this, n](const NodeKey& found) {
        asked_[n] = false;
        if (found.state != KeyState::unreachable) left_out_[n].reset();
      });
    }
    shot_->engine().run_now();  // if all nodes are left out, nothing else runs the loop
  }

  void note_silent_nodes(const Inspection& last, const LeftOut& not_asked) {
    int answers = 0;
    for (std::size_t n = 0; n < last.nodes.size(); ++n) {
      if (last.nodes[n].state != KeyState::unreachable)
        ++answers;
      else if (!not_asked[n])
        left_out_[n] = last.nodes[n];
    }
    const bool quorum = answers >= core::quorum_of(static_cast<int>(last.nodes.size()));
    steps_without_quorum_ = quorum ? 0 : steps_without_quorum_ + 1;
  }

  const ClientOptions options_;
  const Await await_;
  LeftOut left_out_;
  std::vector<bool> asked_;  // for each node: a request of ask_silent_nodes() has no answer yet
  int steps_without_quorum_ = 0;
  std::optional<OneShot> shot_;
};

expected<void, Error> run_steps(const ClientOptions& given, std::span<const LockName> names, Await await,
                                const std::function<bool(std::vector<Inspection>)>& take) {
  const ClientOptions options = options::with_split_nodes(given);
  Inspector inspector(options, await);
  if (auto connected = inspector.connect(); !connected) return connected;
  for (std::size_t at = 0; at < names.size(); at += kLocksPerStep) {
    auto some = inspector.step(names.subspan(at, std::min(kLocksPerStep, names.size() - at)));
    if (!some) return unexpected<Error>(std::move(some.error()));
    if (!take(std::move(*some))) break;
  }
  return {};
}

expected<std::vector<Inspection>, Error> inspect_all(const ClientOptions& options,
                                                     std::span<const LockName> names, Await await) {
  std::vector<Inspection> all;
  auto done = run_steps(options, names, await, [&all](std::vector<Inspection> some) {
    all.insert(all.end(), std::make_move_iterator(some.begin()), std::make_move_iterator(some.end()));
    return true;
  });
  if (!done) return unexpected<Error>(std::move(done.error()));
  return all;
}

}  // namespace

expected<void, Error> inspect_in_steps(const ClientOptions& options, std::span<const LockName> names,
                                       const std::function<bool(std::vector<Inspection>)>& take) {
  return run_steps(options, names, Await::all, take);
}

expected<std::vector<Inspection>, Error> inspect(const ClientOptions& options,
                                                 const std::vector<LockName>& names) {
  return inspect_all(options, names, Await::all);
}

expected<std::vector<Inspection>, Error> inspect_promptly(const ClientOptions& options,
                                                          const std::vector<LockName>& names) {
  return inspect_all(options, names, Await::majority);
}

}  // namespace redlock::admin
