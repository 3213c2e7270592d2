#include "admin/locks/long_locks.h"

#include <algorithm>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <utility>

#include "admin/access/node_admin.h"
#include "lock/core/base/duration_text.h"
#include "redlock/name.h"

namespace redlock::admin {
namespace {

// The keys in the index that still have their token, each with its longest TTL on any node.
struct IndexedKeys {
  std::map<std::string, core::Millis> ttls;
  std::size_t nodes = 0;  // that were asked
  std::string error;
};

// Tokens are random, so one page tells how many buckets fit into the next. A reply of Redis may have at most
// 1 MB. A nearly empty page is a poor sample, so pages grow in steps: an empty index takes four.
core::IndexRange next_index_page(core::IndexRange last, std::size_t bytes) {
  constexpr std::size_t kBytesPerPage = 100'000;
  constexpr std::size_t kMaxGrowth = 8;
  const std::size_t first = std::size_t{last.first} + last.count;
  const std::size_t fitting =
      std::clamp<std::size_t>(last.count * kBytesPerPage / (bytes + 1), 1, last.count * kMaxGrowth);
  return {static_cast<std::uint16_t>(first),
          static_cast<std::uint16_t>(std::min<std::size_t>(fitting, core::IndexRange::kBuckets - first))};
}

// A node that sends nothing is not asked for further pages, so a hanging one costs a single timeout.
IndexedKeys read_indexes(OneShot& shot, const std::vector<NodeProbe>& probes) {
  constexpr std::size_t kBytesPerEntry = 100;  // without its key
  IndexedKeys found;
  std::vector<bool> asked(shot.size());
  for (std::size_t i = 0; i < shot.size(); ++i) {
    const NodeProbe& probe = probes[i];
    if (!probe.known() || probe.role == "replica") continue;
    ++found.nodes;
    asked[i] = !probe.unguarded && !probe.lacks_tables;  // without tables, there is no index
  }
  for (core::IndexRange range{0, 2}; range.count > 0;) {
    auto pages = shot.ask_all<IndexPage>([&](std::size_t i, auto done) {
      asked[i] ? shot.node(i).read_index(range, std::move(done)) : done({});
    });
    std::size_t largest = 0;
    for (std::size_t i = 0; i < pages.size(); ++i) {
      const IndexPage& page = pages[i];
      if (page.cause != Cause::none) {
        found.error = shot.engine().labels()[i] + ": " + message_of(page.cause, page.text);
        asked[i] = !page.entries.empty();
      }
      std::size_t bytes = 0;
      for (const core::IndexEntry& entry : page.entries) {
        bytes += kBytesPerEntry + entry.key.size();
        if (entry.ttl <= core::Millis{0}) continue;
        core::Millis& longest = found.ttls[entry.key];
        longest = std::max(longest, entry.ttl);
      }
      largest = std::max(largest, bytes);
    }
    range = next_index_page(range, largest);
  }
  return found;
}

LongLocks long_locks_among(const IndexedKeys& keys, const std::string& prefix, const LongLockCheck& check) {
  constexpr std::size_t kMaxListed = 10;
  std::vector<std::pair<core::Millis, const std::string*>> lasting;
  for (const auto& [key, ttl] : keys.ttls)
    if (outlasts_quarantine(ttl, check.quarantine)) lasting.emplace_back(ttl, &key);
  std::ranges::stable_sort(lasting, std::greater<>(), [](const auto& lock) { return lock.first; });
  LongLocks locks{lasting.size(), {}, keys.nodes >= check.witnesses && keys.error.empty(), keys.error};
  lasting.resize(std::min(lasting.size(), kMaxListed));
  for (const auto& [ttl, key] : lasting)
    locks.longest.push_back({*key, key->starts_with(prefix) ? key->substr(prefix.size()) : std::string(),
                             ttl < core::kEndlessKeyTtl / 2 ? std::optional(ttl) : std::nullopt});
  return locks;
}

std::string long_lock_text(const LongLock& lock) {
  const std::string time = lock.time_left ? core::duration_text(*lock.time_left) + " left" : "no expiry";
  if (!lock.name.empty()) return "'" + printable(lock.name) + "' (" + time + ")";
  return "the key '" + printable(lock.key) + "' (" + time + "; 'break' needs its --prefix)";
}

}  // namespace

// Agents add a margin to a client's TTL: 1/99 of it, 3 ms, and two round trips of at most a second each. So
// the key of a lock with exactly max_ttl outlasts the quarantine for a moment after each extension, and
// agents up to 0.8 index it. The quarantine itself includes 1/100 of max_ttl and 2 ms.
bool outlasts_quarantine(core::Millis key_ttl, core::Millis quarantine) {
  return key_ttl > quarantine + quarantine / 9000 + core::Millis{2002};
}

LongLocks find_long_locks(OneShot& shot, const std::vector<NodeProbe>& probes, const ClientOptions& options) {
  return long_locks_among(read_indexes(shot, probes), options.prefix,
                          {core::max_key_lifetime(options.max_ttl), witnesses_among(probes.size())});
}

std::string refusal_for_long_locks(OneShot& shot, const std::vector<NodeProbe>& probes,
                                   const ClientOptions& options, const LongLockCheck& check) {
  const IndexedKeys keys = read_indexes(shot, probes);
  const LongLocks locks = long_locks_among(keys, options.prefix, check);
  if (locks.count > 0)
    return "the nodes store " + long_locks_text(locks) +
           "; such locks outlast the quarantine and could be granted twice, so " + std::string(kLongLockCure);
  if (!locks.error.empty())
    return "cannot check for long locks, because redlock:index1:* or the keys listed there could not be read "
           "from " +
           locks.error + "; fix that";
  if (!locks.complete)
    return "cannot check for long locks, because too few nodes responded; restart the nodes that are down";
  // A key within the margin may also be that of a long lock near its end, on which its holder does rely.
  core::Millis longest{0};
  for (const auto& [key, ttl] : keys.ttls) longest = std::max(longest, ttl);
  if (longest > check.quarantine) shot.run_for(longest - check.quarantine);
  return {};
}

std::string long_locks_text(const LongLocks& locks) {
  const std::size_t named = std::min<std::size_t>(locks.longest.size(), 3);
  std::string text = std::to_string(locks.count) + (locks.count == 1 ? " long lock: " : " long locks: ");
  for (std::size_t i = 0; i < named; ++i) text += (i == 0 ? "" : ", ") + long_lock_text(locks.longest[i]);
  return named == locks.count ? text : text + " and " + std::to_string(locks.count - named) + " more";
}

}  // namespace redlock::admin
