#include "admin/locks/revocation.h"

#include <algorithm>
#include <utility>

#include "admin/base/unanswered.h"
#include "admin/base/verdict.h"
#include "admin/locks/long_locks.h"

namespace redlock::admin {
namespace {

constexpr const char* kHolderChanged = "the holder has changed, so the lock was not broken; inspect it again";

bool has_owner(const NodeKey& key) {
  return key.state == KeyState::held || key.state == KeyState::no_expiry;
}

bool has_key(const NodeKey& key) {
  return has_owner(key) || key.state == KeyState::wrong_type;
}

void add_once(std::vector<std::string>& all, const std::string& one) {
  if (std::ranges::find(all, one) == all.end()) all.push_back(one);
}

}  // namespace

bool has_lasting_key(const Inspection& seen, const ClientOptions& options) {
  return std::ranges::any_of(seen.nodes, [&](const NodeKey& key) {
    return key.time_left && outlasts_quarantine(*key.time_left, core::max_key_lifetime(options.max_ttl));
  });
}

BreakTarget break_target(LockName name, const Inspection& seen) {
  BreakTarget target{std::move(name)};
  if (seen.verdict == Verdict::free) return target;
  for (const NodeKey& key : seen.nodes)
    if (key.state == KeyState::held) add_once(target.owners, key.owner);
  for (const Holder& holder : seen.holders) target.holders.push_back(holder.token);
  if (seen.verdict == Verdict::held && seen.holders.empty()) target.holders.push_back(seen.owner);
  return target;
}

void Revocation::on_probed(Inspection seen) {
  std::size_t answered = 0;
  bool any = false;
  for (auto& key : seen.nodes) {
    answered += key.cause == Cause::none || has_key(key) ? 1 : 0;
    any = any || has_key(key);
    result.nodes.push_back({std::move(key), false});
  }
  if (answered < quorum()) {
    // reports() counts a node as answered only if `broken` is set.
    for (auto& key : result.nodes) key.broken = key.found.state == KeyState::free || has_key(key.found);
    error = unanswered(reports());
  } else if (!choose_owners(seen.verdict)) {
    error = Error{ErrorCode::contended, kHolderChanged, reports(), {}};
  } else if (any) {
    result.result = BreakResult::broken;
  }
}

// Returns false if the lock has changed hands. A key on a minority of the nodes may belong to an attempt that
// has succeeded since, so having been seen does not make its owner the holder that the user meant.
bool Revocation::choose_owners(Verdict verdict) {
  const bool had_holders = holders_ != nullptr && !holders_->empty();
  if (holders_ != nullptr && !had_holders && verdict == Verdict::held) return false;
  std::size_t spared = 0;
  for (const auto& [key, broken] : result.nodes) {
    if (holders_ != nullptr && has_key(key) && key.state != KeyState::held) return false;
    if (!has_owner(key)) continue;
    if (owners_ != nullptr && !expected_owner(key, *owners_)) return false;
    if (had_holders && !expected_owner(key, *holders_)) {
      ++spared;
    } else {
      add_once(request.owners, key.owner);
    }
  }
  return spared == 0 || (!request.owners.empty() && result.nodes.size() - spared >= quorum());
}

void Revocation::on_taken_over(std::size_t node, TakenOver taken) {
  BrokenKey& key = result.nodes[node];
  // The first takeover of this key succeeded, and only the second one failed. The second one only makes the
  // key live longer. So the key still counts as taken over.
  if (key.broken && taken.before.cause != Cause::none) return;
  if (key.broken && taken.before.owner == request.token.to_string()) return;
  key.broken = taken.done;
  if (taken.of_agent) of_agents_.insert(taken.before.owner);
  taken.before.node = std::move(key.found.node);
  key.found = std::move(taken.before);
}

void Revocation::require_quorum() {
  const auto broken = static_cast<std::size_t>(std::ranges::count_if(result.nodes, &BrokenKey::broken));
  if (broken >= quorum()) return;
  auto nodes = reports();
  const auto foreign = static_cast<std::size_t>(std::ranges::count(nodes, Cause::held, &NodeReport::cause));
  error = broken + foreign < quorum() ? unanswered(std::move(nodes))
                                      : Error{ErrorCode::contended, kHolderChanged, std::move(nodes), {}};
}

// How long the owner of this key may still rely on the lock. Clients always set a key with an expiry. If the
// key has none, somebody else has removed the expiry. Then assume the longest possible lease, max_ttl.
core::Millis Revocation::holders_time(const NodeKey& key, core::Millis max_ttl) const {
  if (key.state == KeyState::no_expiry) return max_ttl;
  const core::Millis left =
      key.state == KeyState::held ? key.time_left.value_or(core::Millis{0}) : core::Millis{0};
  return of_agents_.contains(key.owner) ? std::min(left, max_ttl) : left;
}

core::Millis Revocation::longest(core::Millis max_ttl) const {
  core::Millis ttl{0};
  // A key that was not taken over may be a long lock's. The quorum of the others shows any longer lease.
  for (const auto& [found, broken] : result.nodes) {
    const core::Millis left = holders_time(found, max_ttl);
    ttl = std::max(ttl, broken ? left : std::min(left, max_ttl));
  }
  return ttl;
}

bool Revocation::may_have_lost_keys(const std::vector<NodeProbe>& probes) const {
  std::size_t reliable = 0;
  for (std::size_t n = 0; n < probes.size(); ++n) {
    const core::Reading& reading = probes[n].found.reading;
    const bool remembers = probes[n].known() && !reading.settling &&
                           reading.mark.server == probes[n].found.server &&
                           probes[n].state != GuardState::changed;
    reliable += remembers && result.nodes[n].broken ? 1 : 0;
  }
  return reliable < quorum();
}

bool Revocation::has_kept_keys(const Inspection& seen) const {
  std::size_t kept = 0;
  for (std::size_t n = 0; n < seen.nodes.size(); ++n)
    kept += result.nodes[n].broken && seen.nodes[n].owner == request.token.to_string() ? 1 : 0;
  return kept >= quorum();
}

void Revocation::conclude(const std::vector<bool>& deleted, core::Millis max_ttl) {
  for (std::size_t n = 0; n < deleted.size(); ++n) {
    const auto& [found, broken] = result.nodes[n];
    if (!broken || deleted[n]) continue;
    const core::Millis ttl = std::max(request.ttl, holders_time(found, max_ttl)) - result.waited;
    result.expires_in = std::max(result.expires_in, ttl);
  }
}

void Revocation::require_deletion(const std::vector<bool>& deleted) {
  std::size_t freed = 0;
  for (std::size_t n = 0; n < deleted.size(); ++n) freed += result.nodes[n].broken && deleted[n] ? 1 : 0;
  if (freed >= quorum() || result.expires_in == core::Millis{0}) return;
  const auto seconds = std::chrono::ceil<std::chrono::seconds>(result.expires_in).count();
  error = Error{
      ErrorCode::no_quorum,
      "the lock was revoked, but only " + std::to_string(freed) + " of " + std::to_string(deleted.size()) +
          " nodes confirmed the deletion, so it may stay blocked for up to " + std::to_string(seconds) + " s",
      {},
      {}};
}

std::vector<NodeReport> Revocation::reports() const {
  std::vector<NodeReport> reports;
  for (const auto& [found, broken] : result.nodes) {
    NodeReport report{found.node, Vote::granted, Cause::none, found.text, found.elapsed, found.time_left};
    if (!broken) {
      report.vote = found.state == KeyState::unreachable ? Vote::unknown : Vote::refused;
      report.cause = found.cause == Cause::none ? Cause::held : found.cause;
    }
    reports.push_back(std::move(report));
  }
  return reports;
}

}  // namespace redlock::admin
