#include "agent/keeper/locks/losses.h"

#include <algorithm>
#include <utility>

#include "agent/keeper/state/contents.h"
#include "agent/keeper/state/drift.h"

namespace redlock::keeper {
namespace {

constexpr std::size_t kMaxWatches = 50'000;
constexpr std::size_t kMaxOwnerBytes = 1024;  // of a longer one, only the beginning is kept and reported
constexpr Micros kInterval{1'000'000};
// With many locks, the interval grows, so that the nodes get at most one read in this time.
constexpr Micros kBetweenReads{500};
// The last read comes so long before the lock's end. It shows whether another agent has extended the lock.
constexpr Micros kLastRead{100'000};

std::string owner_of(const std::string& value) {
  return read_contents(value).owner().substr(0, kMaxOwnerBytes);
}

}  // namespace

void Losses::report_to(Report report) {
  report_ = std::move(report);
  if (!report_) watches_.clear();
}

void Losses::before(const Change& change) {
  const auto found = watches_.find(change.name);
  if (found == watches_.end() || found->second.token != change.token) return;
  if (change.kind == Change::Kind::release) return void(watches_.erase(found));
  Watch& watch = found->second;
  watch.state = ++states_;
  const Instant now = nodes_.now();
  if (!change.keeps_ttl) watch.end = core::sooner(watch.end, now + change.ttl, now);
  plan(change.name, watch);
}

void Losses::after(const Change& change, const Outcome& outcome, Instant sent) {
  if (!report_ || !outcome.made || change.kind == Change::Kind::release) return;
  if (read_contents(change.value).type == Contents::Type::signal) return;
  if (const auto old = watches_.find(change.name);
      old != watches_.end() && old->second.token != outcome.token)
    lose(change.name);
  if (!report_ || (watches_.size() >= kMaxWatches && !watches_.contains(change.name))) return;
  Watch& watch = watches_.try_emplace(change.name, nodes_).first->second;
  watch.token = outcome.token;
  watch.owner = owner_of(change.value);
  watch.state = ++states_;
  watch.end = core::sooner(outcome.valid_until, sent + std::min(change.ttl, nodes_.config().max_ttl), sent);
  plan(change.name, watch);
}

void Losses::plan(const std::string& name, Watch& watch) {
  const Instant now = nodes_.now();
  watch.alarm.set(watch.end, [this, name] { lose(name); });
  const Micros left = core::remaining(watch.end, now);
  const Micros interval = std::max(kInterval, kBetweenReads * static_cast<std::int64_t>(watches_.size()));
  if (left > 2 * kLastRead) {
    watch.check.set(now + std::min(interval, left - kLastRead), [this, name] { check(name); });
  } else {
    watch.check.clear();
  }
}

void Losses::check(const std::string& name) {
  read_(name, [this, name, state = watches_.at(name).state,
               sent = nodes_.now()](const expected<Seen, std::string>& seen) {
    const auto found = watches_.find(name);
    if (found == watches_.end() || found->second.state != state) return;
    Watch& watch = found->second;
    if (seen && (seen->state.token != watch.token || owner_of(seen->state.value.value_or("")) != watch.owner))
      return void(lose(name));
    if (seen) watch.end = sent + std::min(seen->state.left, without_drift(seen->key_ttl));
    plan(name, watch);
  });
}

bool Losses::lose(const std::string& name) {
  const auto watch = watches_.extract(name);
  if (const Report report = report_; watch) report(watch.key(), watch.mapped().owner);
  return !watch.empty();
}

void Losses::lose_all() {
  while (!watches_.empty()) lose(watches_.begin()->first);
}

}  // namespace redlock::keeper
