#include "admin/nodes/repair_watch.h"

#include <iterator>
#include <utility>

namespace redlock::admin {
namespace {

// How long to wait for the answers of a majority if the probe may go on without them.
constexpr core::Millis kMajorityTimeout{200};
constexpr core::Millis kStragglerTimeout{20};

}  // namespace

RepairWatch::Backlog RepairWatch::check(OneShot& shot, core::Node node) {
  if (shot.size() == 1) return {};
  if (!pending_) backlog_ = compare(shot, node);
  if (!pending_) return backlog_;
  if (pending_->empty()) return {};
  // Reading all indexes is much work for the nodes if they have many locks, so it takes a quarter of the time
  // at most.
  if (const auto began = Clock::now(); began >= next_comparison_) {
    backlog_ = compare(shot, node);
    next_comparison_ = began + 4 * (Clock::now() - began);
  }
  return backlog_;
}

RepairWatch::Backlog RepairWatch::compare(OneShot& shot, core::Node node) {
  Backlog backlog;
  std::set<Token> found;
  core::IndexCursor cursor;
  do {
    read_page(shot, cursor.range(), node);
    if (!listed_.has(node) || !has_majority()) {
      if (!(listed_ | denied_).has(node) || !may_go_unchecked()) return {.is_complete = false};
      backlog.is_checked = false;
      backlog.is_denied = denied_.has(node);
    }
    for (const auto& page : pages_) backlog.has_agent = backlog.has_agent || (page && page->has_agent);
    for (const core::Defect& defect : core::find_defects(pages_, max_ttl_))
      if (defect.nodes.has(node) && (!pending_ || pending_->contains(defect.token)))
        found.insert(defect.token);
  } while (!cursor.advance(pages_));
  backlog.locks = found.size();
  if (backlog.is_checked) pending_ = std::move(found);
  return backlog;
}

bool RepairWatch::has_majority() const {
  return listed_.count() > std::ssize(pages_) / 2;
}

// Whether waiting for a majority is pointless. A node that is merely slow may have locks that the probed one
// lacks. Only a spot check goes on without it, and only if another node is absent.
bool RepairWatch::may_go_unchecked() const {
  if (pending_) return false;
  const core::NodeSet missing = core::NodeSet::first(static_cast<int>(pages_.size())) - listed_ - denied_;
  const core::NodeSet absent = missing - present_;
  return absent == missing || (is_spot_check_ && !has_locks_ && !absent.empty());
}

// Waits for the probed node and a majority, so a node that hangs causes little delay.
void RepairWatch::read_page(OneShot& shot, core::IndexRange range, core::Node own) {
  ++request_;
  pages_.assign(shot.size(), std::nullopt);
  listed_ = denied_ = {};
  open_ = core::NodeSet::first(static_cast<int>(shot.size()));
  open_.each([&](core::Node node) {
    const auto done = [this, node, request = request_](IndexAnswer answer) {
      if (request == request_) on_page(node, std::move(answer));
    };
    shot.node(core::position(node)).read_index(range, done);
  });
  const auto wait_for = [&](const auto& condition, core::Millis timeout) {
    if (!open_.empty() && !condition())
      shot.engine().run_until([&] { return open_.empty() || condition(); }, timeout);
  };
  wait_for([&] { return !open_.has(own); }, kIndexTimeout);
  wait_for([&] { return has_majority(); }, kMajorityTimeout);
  wait_for([&] { return has_majority() || may_go_unchecked(); }, kIndexTimeout);
  wait_for([&] { return !has_locks_; }, kStragglerTimeout);
}

void RepairWatch::on_page(core::Node node, IndexAnswer answer) {
  open_.remove(node);
  auto& page = pages_[core::position(node)];
  page = std::move(answer.page);
  listed_.set(node, page.has_value());
  denied_.set(node, answer.cause == Cause::permission);
  has_locks_ = has_locks_ || (page && (page->overflows || !page->entries.empty()));
}

}  // namespace redlock::admin
