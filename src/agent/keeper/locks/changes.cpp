// Starts the job that makes a client's change of a key.
#include <algorithm>
#include <chrono>
#include <memory>
#include <utility>

#include "agent/keeper/jobs/acquire_job.h"
#include "agent/keeper/jobs/change_job.h"
#include "agent/keeper/locks/locks.h"

namespace redlock::keeper {
namespace {

// Redis would keep a counter forever, but applications have one for each resource, and the nodes never evict.
constexpr Millis kCounterTtl = std::chrono::hours(24);
constexpr Millis kMaxCounterTtl = std::chrono::years(100);

}  // namespace

void Locks::make(const Change& change, Made done) {
  if (context_.is_stopping) return;
  if (change.is_counter) return change_counter(change, std::move(done));
  if (change.is_tentative) {
    if (change.kind == Change::Kind::release) losses_.before(change);
    return tentative_.make(change, std::move(done));
  }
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

// The commands for a lock run in order. So if the agent knows it, its holder could be waiting for this take,
// which is therefore not throttled. Behind another command for its lock, it adds nothing to the load.
void Locks::take(const Change& change, Made done) {
  const Token kept = polling_.take(change.name);
  const auto known = locks_.find(change.name);
  if (known != locks_.end() && known->second->is_busy())
    return start<AcquireJob>(change.name, change, kept, std::move(done));

  const auto begin = [this, change, kept, done = std::move(done)](const std::optional<std::string>& error) {
    if (error) return done(unexpected<std::string>(*error));
    // A take that waits for other keys to go leaves the window early. Its delay and its error concern only
    // its own lock, and must not throttle or fail the takes of others.
    const auto leave = [this, has_left = std::make_shared<bool>()](const std::optional<std::string>& why) {
      if (!std::exchange(*has_left, true)) takes_.on_ended(why);
    };
    const auto ended = [leave, done](expected<Outcome, std::string> outcome) {
      leave(outcome ? std::nullopt : std::optional(outcome.error()));
      done(std::move(outcome));
    };
    start<AcquireJob>(change.name, change, kept, ended, [leave] { leave(std::nullopt); });
  };
  if (kept != Token{} || known != locks_.end()) {
    takes_.count();
  } else if (!takes_.admit()) {
    return takes_.wait(begin);
  }
  begin(std::nullopt);
}

void Locks::add_change(const Change& change, bool is_lease, Made done) {
  if (change.kind == Change::Kind::release)
    return start<ReleaseJob>(change.name, change, is_lease, std::move(done));
  start<UpdateJob>(change.name, change, is_lease, std::move(done));
}

void Locks::mark_counter(const std::string& name, Made done) {
  start<CounterJob>(name, kCounterTtl, false, std::move(done));
}

void Locks::change_counter(const Change& change, Made done) {
  const Millis wanted = std::min(change.ttl, kMaxCounterTtl);
  const Millis ttl = change.kind == Change::Kind::release ? Millis{0} : wanted + drift_allowance(wanted);
  start<CounterJob>(change.name, ttl, true, std::move(done));
}

}  // namespace redlock::keeper
