// The simulated clock, and what happens to leases as it moves.
#include <algorithm>
#include <set>
#include <utility>

#include "lock/core/base/ttl.h"
#include "lock/core/vote/validity.h"
#include "testing/testing.h"

namespace redlock::testing::detail {
namespace {

void keep_earliest(std::optional<Micros>& first, std::optional<Micros> at) {
  if (at && (!first || *at < *first)) first = at;
}

bool will_be_extended(const Held& lease) {
  return lease.request.options.watchdog && lease.valid_until != lease.hold_ends;
}

}  // namespace

// ---- time

void Model::advance(Millis by) {
  Lock lock = enter();
  move_to(now_ + std::max(by, Millis{0}), lock);
}

Millis Model::now() const {
  const Lock lock = enter();
  return std::chrono::floor<Millis>(now_);
}

// Moves the clock to `target`. The clock stops at each event on the way, such as the end of a lease. So
// callbacks read the time of their event. `target` is a point in time and not a duration, because a callback
// may move the clock as well.
void Model::move_to(Micros target, Lock& lock) {
  for (auto next = next_event(); next && *next <= target; next = next_event()) {
    now_ = std::max(now_, *next);
    due(lock);
    await_callbacks(lock);
  }
  now_ = std::max(now_, target);
}

std::optional<Micros> Model::next_event() const {
  std::optional<Micros> first = quarantine_ends_;
  for (const HeldPtr& lease : held_) {
    keep_earliest(first, lease->valid_until);
    if (will_be_extended(*lease)) keep_earliest(first, lease->extend_at);
  }
  for (const auto& [name, keys] : keys_)
    for (const Key& key : keys) keep_earliest(first, key.expires);
  for (const HeldPtr& waiter : waiters_) keep_earliest(first, waiter->give_up_at());
  return first;
}

// Like next_event(), but skips routine extensions, which go on for ever and end no wait.
std::optional<Micros> Model::next_change() const {
  std::optional<Micros> first = quarantine_ends_;
  std::set<std::pair<std::uint64_t, std::uint64_t>> extended;  // tokens
  for (const HeldPtr& lease : held_) {
    if (cut_off_ || !will_be_extended(*lease) || lease->valid_until <= lease->extend_at) {
      keep_earliest(first, lease->valid_until);
      continue;
    }
    keep_earliest(first, lease->hold_ends);
    if (!has_all_keys(*lease)) keep_earliest(first, lease->extend_at);
    for (const Token& token : lease->tokens) extended.emplace(token.high, token.low);
  }
  for (const auto& [name, keys] : keys_)
    for (const Key& key : keys)
      if (!extended.contains({key.owner.high, key.owner.low})) keep_earliest(first, key.expires);
  for (const HeldPtr& waiter : waiters_) keep_earliest(first, waiter->give_up_at());
  return first;
}

// Handles all events that are due now. Leases come first: a holder must learn that it lost the lock before
// another client gets it.
void Model::due(Lock& lock) {
  if (quarantine_ends_ && *quarantine_ends_ <= now_) set_outage(std::nullopt, false, Millis{0});
  const auto leases = held_;
  for (const HeldPtr& lease : leases) {
    if (!lease->live) continue;
    const AcquireOptions& options = lease->request.options;
    if (lease->valid_until <= now_) {
      lose(*lease, lock);
    } else if (options.watchdog && lease->extend_at <= now_) {
      if (cut_off_) {
        lease->extend_at = now_ + std::max(Micros{core::ttl_of(options)} / 20, Micros{5000});
      } else if (taken_lock(*lease)) {
        lose(*lease, lock);
      } else {
        confirm(*lease, core::ttl_of(options));
      }
    }
  }
  for (auto it = keys_.begin(); it != keys_.end();) {
    std::erase_if(it->second, [this](const Key& key) { return key.expires <= now_; });
    it = it->second.empty() ? keys_.erase(it) : std::next(it);
  }
  serve();
  const auto waiters = waiters_;
  for (const HeldPtr& call : waiters)
    if (call->deadline.has_passed(instant())) expire(*call);
  if (waiters_.size() != waiters.size()) serve();  // readers may have waited behind a writer that gave up
}

// ---- leases

// Returns false if the lease would have less validity than the caller asked for.
bool Model::begin_lease(Held& lease) {
  const AcquireOptions& options = lease.request.options;
  if (options.max_hold) lease.hold_ends = now_ + *options.max_hold;
  lease.keep_until = now_ + options.min_hold;
  if (!confirm(lease, core::ttl_of(options))) return false;
  lease.live = true;
  held_.push_back(lease.shared_from_this());
  return true;
}

// Sets the keys to the lease's tokens for a whole ttl. Returns false if the lease has less validity left than
// the caller asked for.
bool Model::confirm(Held& lease, Millis ttl) {
  for (std::size_t i = 0; i < lease.tokens.size(); ++i) {
    Key* key = find_key(lease, i);
    if (key == nullptr)
      key = &keys_[lease.name(i)].emplace_back(Key{lease.tokens[i], Micros{0}, lease.share});
    key->expires = std::max(key->expires, now_ + ttl);
  }
  lease.valid_until = std::max(lease.valid_until, now_ + Micros{ttl} - core::drift(ttl));
  if (lease.hold_ends) lease.valid_until = std::min(lease.valid_until, *lease.hold_ends);
  lease.extend_at = now_ + Micros{std::min(ttl, core::ttl_of(lease.request.options))} / 3;
  return lease.valid_until - now_ > Micros{lease.request.options.min_validity};
}

void Model::end_lease(Held& lease) {
  lease.live = false;
  std::erase(held_, lease.shared_from_this());
}

// Ends a lost lease. Its holder is informed before another client can get the lock. If the holder was
// promised more time, the keys stay until they expire or it releases them.
void Model::lose(Held& lease, Lock& lock) {
  const HeldPtr alive = lease.shared_from_this();  // the holder's callback may destroy the Lease
  end_lease(lease);
  lease.loss = why_lost(lease);
  const bool is_early = lease.valid_until > now_ && !managers_[lease.manager].closed;
  lease.keeps_keys = is_early;
  lease.valid_until = std::min(lease.valid_until, now_);
  tell_holder(lease, lock);
  if (!is_early) remove_keys(lease);
  serve();
}

Error Model::why_lost(const Held& lease) const {
  const auto taken = taken_lock(lease);
  std::string why;  // LeaseRecord explains a plain expiry
  if (managers_[lease.manager].closed) {
    why = "its client was destroyed";
  } else if (taken) {
    why = "the nodes forgot its key, and another client has the lock";
  } else if (lease.valid_until == lease.hold_ends) {
    why = "it reached its maximum hold time (max_hold)";
  } else if (cut_off_ && lease.request.options.watchdog) {
    why = "it could not be extended (" + std::string(to_string(*cut_off_)) + ", simulated by the test)";
  }
  return lease.blame(taken.value_or(0), core::error(ErrorCode::lost, std::move(why)));
}

Millis Model::valid_for(const SimulatedLease& granted) const {
  const Lock lock = enter();
  const auto& lease = static_cast<const Held&>(granted);
  if (!lease.live) return Millis{0};
  return std::max(std::chrono::floor<Millis>(lease.valid_until - now_), Millis{0});
}

std::optional<Error> Model::extend(SimulatedLease& granted, std::optional<Millis> ttl) {
  Lock lock = enter();
  auto& lease = static_cast<Held&>(granted);
  if (managers_[lease.manager].closed) return error_of(ErrorCode::closed);
  const Millis own = core::ttl_of(lease.request.options);
  const Millis wanted = ttl.value_or(own);
  const Micros timeout = std::min(core::wait_basis(std::max(wanted, own)) / 2, wanted - core::drift(wanted));
  if (lease.live) stall(lease, std::min(timeout, lease.valid_until - now_), lock);
  if (!lease.live) return lease.loss;
  if (cut_off_) return outage(lease);
  if (taken_lock(lease)) {
    lose(lease, lock);
    await_callbacks(lock);
    return lease.loss;
  }
  confirm(lease, ttl.value_or(core::ttl_of(lease.request.options)));
  return std::nullopt;
}

Released Model::release(SimulatedLease& granted, bool at_once, Micros timeout) {
  Lock lock = enter();
  auto& lease = static_cast<Held&>(granted);
  if (at_once) lease.keep_until = now_;
  if (std::exchange(lease.keeps_keys, false)) {
    remove_keys(lease);
    serve();
    await_callbacks(lock);
  }
  if (!lease.live) return Released::already_gone;
  end_lease(lease);
  const bool had_keys = has_all_keys(lease);
  if (hangs_) late_releases_.push_back(lease.shared_from_this());
  stall(lease, std::min(timeout, core::wait_basis(core::ttl_of(lease.request.options)) / 4), lock);
  if (is_unreachable()) return Released::unknown;
  remove_keys(lease);
  serve();
  await_callbacks(lock);
  return had_keys ? Released::released : Released::already_gone;
}

void Model::detach(SimulatedLease& granted) {
  const Lock lock = enter();
  auto& lease = static_cast<Held&>(granted);
  if (lease.live) adopted_.erase(lease.tokens.front());
  if (lease.live && lease.request.options.watchdog && !cut_off_)
    for (std::size_t i = 0; i < lease.tokens.size(); ++i)
      if (Key* key = find_key(lease, i))
        key->expires = std::max(key->expires, now_ + core::ttl_of(lease.request.options));
  end_lease(lease);
}

}  // namespace redlock::testing::detail
