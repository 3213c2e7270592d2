#include "agent/keeper/locks/overdue_search.h"

#include <memory>
#include <utility>
#include <vector>

#include "lock/core/base/hex.h"

namespace redlock::keeper {
namespace {

// A lock is overdue a quarter of max_ttl after its last refresh, so it is found within a third of max_ttl.
constexpr int kSearchesInMaxTtl = 15;
// Of more overdue locks, an agent takes a random sample of this size, and soon searches again. So agents
// share the work.
constexpr std::size_t kSampleSize = 256;
constexpr Micros kSoon{50'000};

}  // namespace

OverdueSearch::OverdueSearch(Nodes& nodes, TakeOver take_over)
    : nodes_(nodes), take_over_(std::move(take_over)), alarm_(nodes) {
  nodes_.later([this] { search(); });
}

void OverdueSearch::search() {
  alarm_.set(nodes_.now() + Micros{nodes_.config().max_ttl} / kSearchesInMaxTtl, [this] { search(); });
  if (batch_.is_running()) return;
  found_.clear();
  tried_.clear();
  const auto round =
      std::make_shared<Round>(Round{nodes_.config().prefix, {.step = core::ValueRequest::Step::overdue}});
  round->watch = [this](Round& answered, Node node) {
    const std::string list = std::exchange(answered.answers[core::position(node)].text, {});
    if (answered.at(node).reply.kind == core::ReplyKind::granted) on_list(list);
  };
  nodes_.ask(round, nodes_.all());
}

void OverdueSearch::on_list(std::string_view list) {
  const std::string& prefix = nodes_.config().prefix;
  for (std::size_t begin = 0, end = 0; (end = list.find('\n', begin)) != std::string::npos; begin = end + 1) {
    const auto key = core::unhex(list.substr(begin, end - begin));
    if (!key || !key->starts_with(prefix)) continue;
    if (std::string name = key->substr(prefix.size()); !tried_.contains(name)) found_.insert(std::move(name));
  }
  take_over_some();
}

void OverdueSearch::take_over_some() {
  if (batch_.is_running() || found_.empty()) return;
  if (tried_.size() >= kSampleSize) return alarm_.set(nodes_.now() + kSoon, [this] { search(); });
  std::vector<std::string> names(found_.begin(), found_.end());
  std::vector<RepairBatch::Task> tasks;
  for (; !names.empty() && tasks.size() < kSampleSize; names.pop_back()) {
    std::swap(names[nodes_.random().jitter % names.size()], names.back());
    tried_.insert(found_.extract(names.back()));
    tasks.emplace_back(std::bind_front(take_over_, std::move(names.back())));
  }
  batch_.run(std::move(tasks), [this] { take_over_some(); });
}

}  // namespace redlock::keeper
