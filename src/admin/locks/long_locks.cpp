#include "admin/locks/long_locks.h"

#include <algorithm>
#include <functional>
#include <utility>

#include "admin/access/node_admin.h"
#include "redlock/name.h"
#include "storage/core/long_quota.h"

namespace redlock::admin {
namespace {

// A write that is under way has reached all healthy nodes after this time.
constexpr core::Millis kPauseBeforeRecount{250};

// A node that fails is not asked for further pages, so a hanging one costs a single timeout.
IndexScan scan_indexes(OneShot& shot, core::NodeSet nodes, core::Millis max_ttl,
                       const std::function<void(const core::LockCopies&)>& visit) {
  IndexScan scan;
  scan.answered = nodes;
  core::IndexCursor cursor;
  core::IndexPages pages(shot.size());
  do {
    auto answers = shot.ask_all<IndexAnswer>([&](std::size_t i, auto done) {
      if (!scan.answered.has(core::node_at(static_cast<int>(i)))) return done({});
      shot.node(i).read_index(cursor.range(), std::move(done));
    });
    for (std::size_t i = 0; i < answers.size(); ++i) {
      pages[i] = std::move(answers[i].page);
      scan.answered.set(core::node_at(static_cast<int>(i)), pages[i].has_value());
      scan.has_agent = scan.has_agent || (pages[i] && pages[i]->has_agent);
      if (answers[i].cause != Cause::none)
        scan.failure = shot.engine().labels()[i] + ": " + message_of(answers[i].cause, answers[i].text);
    }
    // After an overflow, the cursor starts again with smaller pages.
    if (std::ranges::any_of(pages, [](const auto& page) { return page && page->overflows; })) continue;
    for (const core::LockCopies& lock : core::compare_indexes(pages, max_ttl)) {
      scan.locks += lock.holders.empty() ? 0 : 1;
      visit(lock);
    }
  } while (!cursor.advance(pages));
  return scan;
}

}  // namespace

std::string long_locks_text(std::size_t count) {
  return std::to_string(count) + (count == 1 ? " long lock" : " long locks");
}

std::string EndangeredLocks::description(const std::string& prefix) const {
  const std::string& key = keys.begin()->second;
  const std::string name =
      key.starts_with(prefix)
          ? "'" + printable(key.substr(prefix.size())) + "'"
          : "'" + printable(key) + "' (a key with another prefix, which 'break' needs as --prefix)";
  return keys.size() == 1 ? "the long lock " + name
                          : long_locks_text(keys.size()) + ", including " + name + ",";
}

std::string EndangeredLocks::refusal(const std::string& prefix, std::string_view remedy) const {
  if (!is_complete)
    return "cannot check for long locks, because the keys redlock:index1:* could not be read from " +
           (scan.failure.empty() ? "enough nodes" : scan.failure);
  if (keys.empty()) return {};
  return description(prefix) + " would not be on a majority of the nodes and could be granted twice; " +
         std::string(remedy) + "stop each holder and free its lock with 'redlock break'";
}

EndangeredLocks find_endangered_locks(OneShot& shot, const core::NodeChange& change, core::Millis max_ttl) {
  EndangeredLocks found;
  found.scan = scan_indexes(shot, (change.witnesses | change.voters) - change.trusted, max_ttl,
                            [&](const core::LockCopies& lock) {
                              if (change.endangers(lock)) found.keys.emplace(lock.token, lock.key);
                            });
  found.is_complete = change.is_covered_by(found.scan.answered);
  return found;
}

std::optional<LongLockUsage> sample_long_locks(OneShot& shot, const std::vector<NodeProbe>& probes,
                                               const std::string& prefix) {
  // Near the limit, so many buckets give a standard error of 3 %. Far below it, one is enough.
  constexpr std::uint16_t kBuckets = 16;
  constexpr double kFarBelow = 0.1;
  core::LongLockQuota quota;
  core::NodeSet nodes = core::NodeSet::first(static_cast<int>(probes.size())).where([&](core::Node node) {
    const NodeProbe& probe = probes[core::position(node)];
    return will_vote(probe.state) && !probe.unguarded;
  });
  for (std::uint16_t bucket = 0; bucket == 0 || (bucket < kBuckets && quota.usage() > kFarBelow); ++bucket) {
    const auto answers = shot.ask_all<IndexAnswer>([&](std::size_t i, auto done) {
      if (!nodes.has(core::node_at(static_cast<int>(i)))) return done({});
      shot.node(i).read_index({bucket, 1}, std::move(done));
    });
    const auto fullest = std::ranges::max_element(
        answers, {}, [](const IndexAnswer& one) { return one.page ? one.page->entries.size() + 1 : 0; });
    if (!fullest->page) return std::nullopt;
    nodes = {};
    nodes.add(core::node_at(static_cast<int>(fullest - answers.begin())));
    quota.sample(*fullest->page, prefix, core::IndexRange::kBuckets, bucket + 1U);
  }
  return LongLockUsage{quota.usage(), quota.largest_group()};
}

MissingCopies count_missing_copies(OneShot& shot, const std::vector<NodeProbe>& probes,
                                   core::Millis max_ttl) {
  const int size = static_cast<int>(probes.size());
  const core::NodeSet nodes = core::NodeSet::first(size).where([&](core::Node node) {
    const NodeProbe& probe = probes[core::position(node)];
    return will_vote(probe.state) && !probe.unguarded;
  });
  MissingCopies missing{std::vector<std::size_t>(probes.size())};
  if (nodes.count() < 2) return missing;
  const auto find_lacking = [&] {
    std::map<Token, core::NodeSet> lacking;
    missing.has_agent = scan_indexes(shot, nodes, max_ttl, [&](const core::LockCopies& lock) {
                          if (lock.ttl > max_ttl && lock.may_be_held(size) && lock.intact != lock.answered)
                            lacking[lock.token] = lock.answered - lock.intact;
                        }).has_agent;
    return lacking;
  };
  auto before = find_lacking();
  if (before.empty()) return missing;
  shot.run_for(kPauseBeforeRecount);
  for (const auto& [token, lacking] : find_lacking())
    (lacking & before[token]).each([&](core::Node node) { ++missing.locks[core::position(node)]; });
  return missing;
}

}  // namespace redlock::admin
