#include "agent/keeper/locks/audit.h"

#include <algorithm>
#include <memory>
#include <utility>

namespace redlock::keeper {
namespace {

// The pause after a page, for each of its entries. With the slow one, an agent costs a node under 1 % of a
// core.
constexpr Micros kSlowPause{2000};
constexpr Micros kFastPause{100};
// So a node that has lost its data is visited several times while it settles.
constexpr int kMaxPassesInMaxTtl = 5;
constexpr Micros kPauseBeforeConfirming{10'000};
// The number of long locks is a moving average over about so many pages.
constexpr std::size_t kPagesInEstimate = 8;

core::IndexPages pages_of(const Round& round) {
  core::IndexPages pages;
  for (const NodeAnswer& answer : round.answers)
    pages.push_back(answer.reply.kind == core::ReplyKind::granted ? core::read_index(answer.text)
                                                                  : std::nullopt);
  return pages;
}

std::size_t max_entries(const core::IndexPages& pages) {
  std::size_t entries = 0;
  for (const auto& page : pages) entries = std::max(entries, page ? page->entries.size() : 0);
  return entries;
}

bool is_answered(const core::IndexPages& pages) {
  return std::ranges::any_of(pages, [](const auto& page) { return page.has_value(); });
}

}  // namespace

Audit::Audit(LockContext& context, Repair repair)
    : context_(context),
      nodes_(context.nodes),
      repair_(std::move(repair)),
      alarm_(nodes_),
      pass_began_(nodes_.now()) {
  nodes_.later([this] {
    cursor_.shuffle(nodes_.random().jitter);
    read_page(Step::find);
  });
}

// A busy node is awaited beyond its timeout, but not one that hangs.
void Audit::read_page(Step step) {
  round_ = std::make_shared<Round>(
      Round{nodes_.config().prefix,
            {.step = core::ValueRequest::Step::index, .announces = true, .range = cursor_.range()}});
  round_->judge = [this, step] {
    if (round_->silent.empty() && (round_->open - late_).empty()) on_page(step);
  };
  alarm_.set(nodes_.now() + core::longest_node_timeout(nodes_.config().max_ttl),
             [this, step] { on_page(step); });
  nodes_.ask(round_, nodes_.all());
}

void Audit::on_page(Step step) {
  alarm_.clear();
  const SharedRound round = std::exchange(round_, nullptr);
  round->judge = nullptr;
  late_ = round->open;
  const core::IndexPages pages = pages_of(*round);
  // The round stays in memory until a node that hangs has answered.
  for (NodeAnswer& answer : round->answers) std::string().swap(answer.text);
  if (step == Step::find) estimate_total(pages);
  const auto before = std::exchange(defects_, core::find_defects(pages, nodes_.config().max_ttl));
  std::erase_if(defects_, [&](const core::Defect& defect) {
    const bool is_new =
        step != Step::find && !std::ranges::binary_search(before, defect.token, {}, &core::Defect::token);
    return is_new || defect.kind == core::Defect::Kind::undecided || !defect.key.starts_with(round->key);
  });
  if (step == Step::verify && defects_.size() < before.size()) fast_passes_ = 2;
  if (step == Step::verify || defects_.empty()) return next_page(pages);
  if (step == Step::confirm) return repair();
  alarm_.set(nodes_.now() + kPauseBeforeConfirming, [this] { read_page(Step::confirm); });
}

void Audit::repair() {
  std::vector<RepairBatch::Task> tasks;
  tasks.reserve(defects_.size());
  for (const core::Defect& defect : defects_)
    tasks.emplace_back(
        std::bind_front(repair_, defect.key.substr(nodes_.config().prefix.size()), defect.token));
  batch_.run(std::move(tasks), [this] { read_page(Step::verify); });
}

void Audit::estimate_total(const core::IndexPages& pages) {
  const bool overflows = std::ranges::any_of(pages, [](const auto& page) { return page && page->overflows; });
  if (overflows || !is_answered(pages)) return;
  std::size_t& estimate = context_.stored_long_locks;
  const std::size_t sample = max_entries(pages) * cursor_.pages();
  const std::size_t weight =
      sample > 2 * estimate ? 1 : std::min<std::size_t>(cursor_.pages(), kPagesInEstimate);
  estimate = (estimate * (weight - 1) + sample) / weight;
  const auto fullest = std::ranges::max_element(
      pages, {}, [](const auto& page) { return page ? page->entries.size() + 1 : 0; });
  context_.quota.sample(fullest->value(), nodes_.config().prefix, cursor_.pages(), weight);
}

void Audit::next_page(const core::IndexPages& pages) {
  const std::size_t entries = max_entries(pages);
  const Instant now = nodes_.now();
  const Micros min_pass = Micros{nodes_.config().max_ttl} / kMaxPassesInMaxTtl;
  Instant next = now + (fast_passes_ > 0 ? kFastPause : kSlowPause) * static_cast<std::int64_t>(entries);
  if (!is_answered(pages)) {
    next = now + min_pass;
  } else if (cursor_.advance(pages)) {
    next = pass_began_ = core::later(next, pass_began_ + min_pass, now);
    fast_passes_ = std::max(fast_passes_ - 1, 0);
    cursor_.shuffle(nodes_.random().jitter);
  }
  alarm_.set(next, [this] { read_page(Step::find); });
}

}  // namespace redlock::keeper
