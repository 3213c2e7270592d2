// Reads the notes that holders have stored about themselves (lock/core/messages/holder_note.h), and the wait queues. Each
// node is asked once, about all locks.
#include "admin/locks/holders.h"

#include <algorithm>
#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "admin/access/node_admin.h"
#include "lock/core/vote/quorum.h"

namespace redlock::admin {
namespace {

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

}  // namespace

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

}  // namespace redlock::admin
