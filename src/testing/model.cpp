// The simulated nodes of the lock manager for unit tests. Public functions lock the mutex. Private functions
// expect that it is locked.
#include "testing/testing.h"

#include <algorithm>
#include <set>
#include <utility>

#include "lock/core/vote/validity.h"

namespace redlock::testing::detail {
namespace {

thread_local int callbacks_running = 0;

bool wants(const Held& lease, const std::string& name) {
  return lease.name == name || std::any_of(lease.others.begin(), lease.others.end(),
                                           [&](const HeldPtr& other) { return other->name == name; });
}

}  // namespace

bool in_callback() {
  return callbacks_running > 0;
}

// ---- time

void Model::advance(Millis by) {
  Lock lock(mutex_);
  move_to(now_ + std::max(by, Millis{0}), lock);
}

// Moves the clock to `target`. The clock stops at each event on the way, such as the end of a lease. So
// callbacks read the time of their event. `target` is a point in time and not a duration, because a callback
// may move the clock as well.
void Model::move_to(Micros target, Lock& lock) {
  for (auto next = next_event(); next && *next <= target; next = next_event()) {
    now_ = std::max(now_, *next);
    due(lock);
  }
  now_ = std::max(now_, target);
  changed_.notify_all();
}

std::optional<Micros> Model::next_event() const {
  std::optional<Micros> first;
  const auto also = [&](Micros at) { first = first ? std::min(*first, at) : at; };
  for (const auto& lease : held_) {
    also(lease->valid_until);
    const bool has_more = !(lease->hold_ends && lease->valid_until == *lease->hold_ends);
    if (lease->options.watchdog && has_more) also(lease->extend_at);
  }
  for (const auto& [name, keys] : keys_)
    for (const Key& key : keys) also(key.expires);
  for (const Waiter* waiter : waiters_)
    if (waiter->give_up_at) also(*waiter->give_up_at);
  return first;
}

// Handles all events that are due now. Leases come first: a holder must learn that it lost the lock before
// another client gets it.
void Model::due(Lock& lock) {
  const auto leases = held_;
  for (const auto& lease : leases) {
    if (!lease->live) continue;
    if (lease->valid_until <= now_) {
      lose(lease, lock);
    } else if (lease->options.watchdog && lease->extend_at <= now_) {
      const bool taken = !find_key(*lease) && !fits(*lease);
      if (cut_off_) {
        lease->extend_at = now_ + std::max(Micros{lease->options.ttl} / 20, Micros{5000});
      } else if (taken) {
        lose(lease, lock);
      } else {
        confirm(*lease, lease->options.ttl);
      }
    }
  }
  for (auto it = keys_.begin(); it != keys_.end();) {
    std::erase_if(it->second, [this](const Key& key) { return key.expires <= now_; });
    it = it->second.empty() ? keys_.erase(it) : std::next(it);
  }
  serve();
  for (auto it = waiters_.begin(); it != waiters_.end();) {
    Waiter& waiter = **it;
    if (waiter.give_up_at && *waiter.give_up_at <= now_) {
      waiter.result = unexpected<Error>(cut_off_ ? error_of(*cut_off_) : refusal(*waiter.lease, true));
      it = waiters_.erase(it);
    } else {
      ++it;
    }
  }
  changed_.notify_all();
}

Millis Model::now() const {
  const std::lock_guard lock(mutex_);
  return std::chrono::floor<Millis>(now_);
}

// ---- grants

// Sets the key to the lease's token for a whole ttl. Returns false if the lease has less validity left than
// the caller asked for.
bool Model::confirm(Held& lease, Millis ttl) {
  Key* key = find_key(lease);
  if (key == nullptr) key = &keys_[lease.name].emplace_back(Key{lease.token, Micros{0}, lease.share});
  key->expires = std::max(key->expires, now_ + ttl);
  lease.valid_until = std::max(lease.valid_until, now_ + Micros{ttl} - core::drift(ttl));
  if (lease.hold_ends) lease.valid_until = std::min(lease.valid_until, *lease.hold_ends);
  lease.extend_at = now_ + Micros{std::min(ttl, lease.options.ttl)} / 3;
  return lease.valid_until - now_ > Micros{lease.options.min_validity};
}

// Whether all locks of the lease are free.
bool Model::is_free(const Held& lease) const {
  return free_share(lease.name, lease.sharing) &&
         std::none_of(lease.others.begin(), lease.others.end(),
                      [this](const HeldPtr& other) { return keys_.contains(other->name); });
}

// Grants all locks of one call. A grant fails only if the options demand more validity than the ttl gives.
// All leases have the same options, so if the first grant succeeds, the others do, too. All leases get the
// last fencing token, which is the largest.
bool Model::grant(const HeldPtr& lease) {
  if (!grant_one(lease)) return false;
  for (const HeldPtr& other : lease->others) grant_one(other);
  if (!lease->fencing) return true;
  lease->fencing = tokens_;
  for (const HeldPtr& other : lease->others) other->fencing = tokens_;
  return true;
}

// Grants the lock. Returns false, and leaves the lock free, if the lease would have less validity than the
// caller asked for.
bool Model::grant_one(const HeldPtr& lease) {
  lease->token = {0x7e57, ++tokens_};
  lease->share = *free_share(lease->name, lease->sharing);
  if (lease->options.fencing) lease->fencing = tokens_;
  if (lease->options.max_hold) lease->hold_ends = now_ + *lease->options.max_hold;
  lease->keep_until = now_ + lease->options.min_hold;
  if (!confirm(*lease, lease->options.ttl)) {
    erase_key(*lease);
    return false;
  }
  lease->live = true;
  held_.push_back(lease);
  return true;
}

// Grants free locks to waiting calls, the oldest call first. A call that waits for one lock keeps later calls
// from getting it. A call for several locks does not: while it lacks one of them, others may use the rest.
void Model::serve() {
  if (cut_off_) return;
  std::set<std::string> blocked;
  for (auto it = waiters_.begin(); it != waiters_.end();) {
    Waiter& waiter = **it;
    const Held& wanted = *waiter.lease;
    if (blocked.contains(wanted.name) || !is_free(wanted)) {
      if (wanted.others.empty()) blocked.insert(wanted.name);
      ++it;
      continue;
    }
    if (grant(waiter.lease)) {
      waiter.result = waiter.lease;
    } else {
      waiter.result = unexpected<Error>(error_of(ErrorCode::too_slow));
    }
    it = waiters_.erase(it);
  }
  changed_.notify_all();
}

void Model::remove_key(const Held& lease) {
  Key* key = find_key(lease);
  if (cut_off_ || key == nullptr) return;
  if (lease.valid_until > now_ && lease.keep_until > now_) {
    key->expires = lease.keep_until;  // a released lock stays taken for its minimum hold, a lost one does not
  } else {
    erase_key(lease);
  }
}

void Model::erase_key(const Held& lease) {
  const auto keys = keys_.find(lease.name);
  std::erase_if(keys->second, [&](const Key& key) { return key.owner == lease.token; });
  if (keys->second.empty()) keys_.erase(keys);
}

// Ends a lost lease. Its holder is informed before another client can get the lock.
void Model::lose(const HeldPtr& lease, Lock& lock) {
  const HeldPtr first = lease->first.lock();
  std::vector<HeldPtr> all = first ? first->others : lease->others;
  all.push_back(first ? first : lease);
  std::erase_if(all, [](const HeldPtr& one) { return !std::exchange(one->live, false); });
  for (const HeldPtr& one : all) {
    std::erase(held_, one);
    one->valid_until = std::min(one->valid_until, now_);
  }
  lock.unlock();
  ++callbacks_running;
  lease->lost.request_stop();
  --callbacks_running;
  lock.lock();
  for (const HeldPtr& one : all) remove_key(*one);
  serve();
}

void Model::cut_off(std::optional<ErrorCode> why) {
  const Lock lock(mutex_);
  cut_off_ = why;
  serve();
}

void Model::forget(const std::string& name) {
  const Lock lock(mutex_);
  keys_.erase(name);
  serve();
}

std::optional<Token> Model::owner(const std::string& name) const {
  const std::lock_guard lock(mutex_);
  const auto key = keys_.find(name);
  return key == keys_.end() ? std::nullopt : std::optional(key->second.front().owner);
}

std::size_t Model::waiting(const std::string& name) const {
  const std::lock_guard lock(mutex_);
  return static_cast<std::size_t>(std::count_if(
      waiters_.begin(), waiters_.end(), [&](const Waiter* waiter) { return wants(*waiter->lease, name); }));
}

// ---- calls

expected<HeldPtr, Error> Model::acquire(HeldPtr lease, std::size_t max_waiters) {
  Lock lock(mutex_);
  const AcquireOptions& options = lease->options;
  const bool once = options.wait && options.wait->count() == 0;
  if (cut_off_ && (once || *cut_off_ == ErrorCode::denied)) return unexpected<Error>(error_of(*cut_off_));
  const bool free = is_free(*lease) && !must_wait(*lease);
  if (free && !cut_off_) {
    if (grant(lease)) return lease;
    return unexpected<Error>(error_of(ErrorCode::too_slow));
  }
  if (once) return unexpected<Error>(refusal(*lease, options.want_time_left));
  const auto ahead =
      static_cast<std::size_t>(std::count_if(waiters_.begin(), waiters_.end(), [&](const Waiter* other) {
        return wants(*other->lease, lease->name);
      }));
  if (ahead >= max_waiters) return unexpected<Error>(error_of(ErrorCode::overloaded));

  Waiter waiter{lease, {}, {}};
  if (options.wait) waiter.give_up_at = now_ + *options.wait;
  waiters_.push_back(&waiter);
  {
    lock.unlock();  // the next line may run the callback at once, which needs the mutex
    const std::stop_callback on_stop(options.stop, [&] {
      const std::lock_guard guard(mutex_);
      if (std::erase(waiters_, &waiter) == 0) return;
      waiter.result = unexpected<Error>(error_of(ErrorCode::cancelled));
      changed_.notify_all();
    });
    lock.lock();
    changed_.wait(lock, [&] { return waiter.result.has_value(); });
    lock.unlock();  // ~stop_callback waits for a running callback, which needs the mutex
  }
  return std::move(*waiter.result);
}

expected<HeldPtr, Error> Model::adopt(HeldPtr lease) {
  const Lock lock(mutex_);
  if (cut_off_) return unexpected<Error>(error_of(*cut_off_));
  const Key* key = find_key(*lease);
  if (key == nullptr) return unexpected<Error>(error_of(ErrorCode::lost));
  lease->share = key->share;
  if (lease->options.max_hold) lease->hold_ends = now_ + *lease->options.max_hold;
  lease->keep_until = now_ + lease->options.min_hold;
  if (!confirm(*lease, lease->options.ttl)) return unexpected<Error>(error_of(ErrorCode::too_slow));
  lease->live = true;
  held_.push_back(lease);
  return lease;
}

expected<Millis, Error> Model::extend(Held& lease, Millis ttl) {
  Lock lock(mutex_);
  if (closed_.contains(lease.manager)) return unexpected<Error>(error_of(ErrorCode::closed));
  if (!lease.live) return unexpected<Error>(error_of(ErrorCode::lost));
  if (cut_off_) return unexpected<Error>(error_of(*cut_off_));
  if (!find_key(lease) && !fits(lease)) {
    const auto itself =
        std::find_if(held_.begin(), held_.end(), [&](const HeldPtr& held) { return held.get() == &lease; });
    lose(HeldPtr(*itself), lock);
    return unexpected<Error>(error_of(ErrorCode::lost));
  }
  confirm(lease, ttl);
  return std::chrono::floor<Millis>(lease.valid_until - now_);
}

Released Model::release(Held& lease, bool at_once) {
  const Lock lock(mutex_);
  if (at_once) lease.keep_until = now_;
  if (!lease.live) return Released::already_gone;
  lease.live = false;
  std::erase_if(held_, [&](const HeldPtr& held) { return held.get() == &lease; });
  if (cut_off_) return Released::unknown;
  const bool had = find_key(lease) != nullptr;
  remove_key(lease);
  serve();
  return had ? Released::released : Released::already_gone;
}

void Model::detach(Held& lease) {
  const Lock lock(mutex_);
  Key* key = find_key(lease);
  if (lease.live && lease.options.watchdog && !cut_off_ && key != nullptr)
    key->expires = std::max(key->expires, now_ + lease.options.ttl);
  lease.live = false;
  std::erase_if(held_, [&](const HeldPtr& held) { return held.get() == &lease; });
}

void Model::close(const Identity& manager) {
  Lock lock(mutex_);
  std::erase_if(waiters_, [&](Waiter* waiter) {
    if (waiter->lease->manager != manager) return false;
    waiter->result = unexpected<Error>(error_of(ErrorCode::closed));
    return true;
  });
  changed_.notify_all();
  const auto leases = held_;
  for (const auto& lease : leases)
    if (lease->live && lease->manager == manager) lose(lease, lock);
  closed_.insert(manager);
}

Millis Model::left(const Held& lease) const {
  const std::lock_guard lock(mutex_);
  if (!lease.live) return Millis{0};
  return std::max(std::chrono::floor<Millis>(lease.valid_until - now_), Millis{0});
}

}  // namespace redlock::testing::detail
