#include "agent/keeper/locks/locks.h"

#include <algorithm>
#include <chrono>
#include <optional>
#include <utility>
#include <vector>

#include "agent/keeper/jobs/acquire_job.h"
#include "agent/keeper/jobs/change_job.h"
#include "agent/keeper/state/contents.h"
#include "redlock/name.h"

namespace redlock::keeper {
namespace {

constexpr int kMaxTriesToFence = 4;
// Redis would keep a counter forever, but applications have one for each resource, and the nodes never evict.
constexpr Millis kCounterTtl = std::chrono::hours(24);
constexpr Millis kMaxCounterTtl = std::chrono::years(100);

}  // namespace

Locks::Locks(LockContext context)
    : context_(std::move(context)),
      nodes_(context_.nodes),
      polling_(nodes_),
      losses_(nodes_, [this](const std::string& name, ReadJob::Done done) { read(name, std::move(done)); }),
      audit_(context_, std::bind_front(&Locks::repair, this, RepairJob::Aim::restore)),
      overdue_(nodes_, std::bind_front(&Locks::take_over, this)) {
  context_.idle = [this](const std::string& name) {
    if (const auto found = locks_.find(name); found != locks_.end()) locks_.erase(found);
  };
}

Lock& Locks::at(const std::string& name) {
  auto& lock = locks_[name];
  if (!lock) lock = std::make_shared<Lock>(context_, name);
  return *lock;
}

KeyState Locks::known(const std::string& name) {
  const auto found = locks_.find(name);
  if (found == locks_.end() || !found->second->known) return {};
  const LastWrite& known = *found->second->known;
  if (!known.confirmed || known.value.kind != Value::Kind::stored || !found->second->leads(known.token))
    return {};
  const auto ttl = std::chrono::floor<Millis>(core::remaining(known.key_end, nodes_.now()));
  return {.kind = KeyState::Kind::held,
          .token = known.token,
          .value = known.value.text,
          .left = known.value.left(ttl),
          .change = known.value.id(),
          .remembered = true};
}

std::optional<Sighting> Locks::last_write(const std::string& name) {
  const auto found = locks_.find(name);
  if (found == locks_.end() || !found->second->known) return std::nullopt;
  const LastWrite& known = *found->second->known;
  return Sighting(known.token, known.value.id(), known.value.text);
}

void Locks::look(const std::string& name, Looked done) {
  read(name, [done = std::move(done)](expected<Seen, std::string> seen) {
    done(std::move(seen).map([](Seen&& one) { return std::move(one.state); }));
  });
}

// A new value on a short lock is typically the result for an idempotency key. A mere extension is never
// refused, since its holder would lose the lock.
bool Locks::adds_long_lock(const Change& change) const {
  if (change.kind == Change::Kind::release || change.ttl <= nodes_.config().max_ttl) return false;
  return change.kind == Change::Kind::take ||
         (change.value != change.before && change.ttl_before <= nodes_.config().max_ttl);
}

void Locks::make(const Change& change, Made done) {
  if (change.is_counter) return change_counter(change, std::move(done));
  if (change.is_tentative) {
    if (change.kind == Change::Kind::release) losses_.before(change);
    return tentative_.make(change, std::move(done));
  }
  if (adds_long_lock(change) && !context_.quota.admits(change.name, change.ttl))
    return nodes_.later([group = core::LongLockQuota::group_of(change.name), done = std::move(done)] {
      done(unexpected<std::string>("ERR the nodes have no room for more keys like '" + group +
                                   "*' that last longer than max_ttl; release some, or use a shorter TTL"));
    });
  losses_.before(change);
  const auto sent = losses_.is_wanted() ? std::optional(nodes_.now()) : std::nullopt;
  const auto ended = [this, change, sent, done = std::move(done)](expected<Outcome, std::string> outcome) {
    if (outcome && change.kind == Change::Kind::take)
      outcome.value().made ? polling_.forget(change.name)
                           : polling_.on_refusal(change.name, outcome->contested);
    if (outcome && sent) losses_.after(change, outcome.value(), *sent);
    done(std::move(outcome));
  };
  if (change.kind != Change::Kind::take) return add_change(change, false, ended);
  take(change, ended);
}

// The commands for a lock run in order. So if the agent knows it, its holder could be waiting for this take.
void Locks::take(const Change& change, Made done) {
  const Token kept = polling_.take(change.name);
  if (kept != Token{} || locks_.contains(change.name))
    return start<AcquireJob>(change.name, change, kept, std::move(done));

  Made ended = [this, done = std::move(done)](expected<Outcome, std::string> outcome) {
    takes_.on_ended(!outcome);
    done(std::move(outcome));
  };
  if (takes_.admit()) return start<AcquireJob>(change.name, change, kept, std::move(ended));
  takes_.wait(
      [this, change, ended = std::move(ended)] { start<AcquireJob>(change.name, change, Token{}, ended); });
}

// The lock is read before and after the nodes count. Otherwise it could pass to another holder in between,
// whose fencing token would be the smaller one.
void Locks::fence(const std::string& name, const std::string& owner, FenceJob::Done done, int tries) {
  if (tries == kMaxTriesToFence)
    return done(unexpected<std::string>("NOQUORUM too few nodes have stored a fencing token for '" +
                                        printable(name) + "'"));
  const auto if_held = [=, this](const std::function<void(Token)>& next) {
    look(name, [=](const expected<KeyState, std::string>& state) {
      if (!state) return done(unexpected<std::string>(state.error()));
      if (state->token == core::kOtherOwner)
        return done(unexpected<std::string>(
            "ERR '" + printable(name) +
            "' is a shared lock; to get a fencing token, add FENCE to REDLOCK.ACQUIRE"));
      const bool is_owner =
          state->kind == KeyState::Kind::held &&
          (state->value ? read_contents(*state->value).names(owner) : state->token.to_string() == owner);
      is_owner ? next(state->token) : done(core::kNoFencing);
    });
  };
  if_held([=, this](Token token) {
    start<FenceJob>(name, token, [=, this](const expected<core::Fencing, std::string>& fencing) {
      if (!fencing) return done(fencing);
      if (fencing.value() == core::kNoFencing) return fence(name, owner, done, tries + 1);
      if_held(
          [=, this](Token still) { still == token ? done(fencing) : fence(name, owner, done, tries + 1); });
    });
  });
}

void Locks::mark_counter(const std::string& name, Made done) {
  start<CounterJob>(name, kCounterTtl, false, std::move(done));
}

void Locks::change_counter(const Change& change, Made done) {
  const Millis wanted = std::min(change.ttl, kMaxCounterTtl);
  const Millis ttl = change.kind == Change::Kind::release ? Millis{0} : wanted + drift_allowance(wanted);
  start<CounterJob>(change.name, ttl, true, std::move(done));
}

void Locks::adopt(const std::string& name, const client::Granted& lease, Millis ttl, std::string note,
                  std::string holder) {
  Lock& lock = at(name);
  // A running job relies on `known`. The lease's first extension then gets an epoch instead.
  if (lock.is_busy()) return;
  lock.forget();
  LastWrite& known = lock.known.emplace(LastWrite{lease.token, kSeen});
  known.value = {.kind = Value::Kind::lease,
                 .since = std::chrono::floor<Millis>(nodes_.wall()),
                 .text = std::move(note),
                 .holder = std::move(holder)};
  known.key_end = known.valid_until = lease.valid_until;
  known.affirmed = lease.valid_until - ttl;  // no later than T0 of the grant
  known.confirmed = true;
  known.stray = true;  // requests of client::Client that set the key may still be under way
  known.touched = nodes_.all();
  lock.plan();
}

bool Locks::writes_at_once(const std::string& name, Token token) const {
  const auto found = locks_.find(name);
  return found != locks_.end() && !found->second->is_busy() && found->second->leads(token);
}

void Locks::add_change(const Change& change, bool is_lease, Made done) {
  if (change.kind == Change::Kind::release)
    return start<ReleaseJob>(change.name, change, is_lease, std::move(done));
  start<UpdateJob>(change.name, change, is_lease, std::move(done));
}

void Locks::distrust() {
  std::vector<std::shared_ptr<Lock>> all;
  all.reserve(locks_.size());
  for (const auto& [name, lock] : locks_) all.push_back(lock);
  for (const auto& lock : all) {
    lock->forget();
    lock->plan();
  }
  losses_.lose_all();
}

// ---- long locks of other agents

void Locks::repair(RepairJob::Aim aim, const std::string& name, Token token, RepairBatch::Done done) {
  start<RepairJob>(name, aim, token, [done = std::move(done)](const auto&) { done(); });
}

// A node that has missed a refresh or a release also lists the lock as overdue. So read the lock first, and
// take it over only if it really is.
void Locks::take_over(const std::string& name, RepairBatch::Done done) {
  const auto found = locks_.find(name);
  const bool is_refreshed =
      found != locks_.end() && found->second->known && found->second->known->value.is_long();
  if (is_refreshed && context_.refreshes()) return nodes_.later(std::move(done));
  read(name, [this, name, done = std::move(done)](const expected<Seen, std::string>& seen) {
    if (!seen || !seen.value().is_due) return done();
    repair(RepairJob::Aim::take_over, name, seen->state.token, done);
  });
}

}  // namespace redlock::keeper
