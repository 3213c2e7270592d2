// The calls that acquire or adopt locks on the simulated nodes, from their start to their answer.
#include <algorithm>
#include <set>
#include <utility>
#include <vector>

#include "lock/core/base/ttl.h"
#include "testing/testing.h"

namespace redlock::testing::detail {

bool Held::wants(const std::string& lock) const {
  return std::ranges::any_of(request.names(), [&](const LockName& one) { return one.str() == lock; });
}

Error Held::blame(std::size_t index, Error why) const {
  if (!request.all.empty()) why.detail = core::detail_for_lock(name(index), why.detail);
  return core::about(name(index), std::move(why));
}

std::size_t Model::waiting(const std::string& name) const {
  const Lock lock = enter();
  return count_waiters(name);
}

std::size_t Model::count_waiters(const std::string& name) const {
  return static_cast<std::size_t>(std::ranges::count_if(
      waiters_, [&](const HeldPtr& waiter) { return !waiter->is_stall && waiter->wants(name); }));
}

void Model::cut_off(std::optional<ErrorCode> why, bool hangs, Millis quarantine) {
  Lock lock = enter();
  set_outage(why, hangs, quarantine);
  serve();
  await_callbacks(lock);
}

void Model::set_outage(std::optional<ErrorCode> why, bool hangs, Millis quarantine) {
  const bool changes = cut_off_.has_value() != why.has_value();
  cut_off_ = why;
  quarantine = std::min<Millis>(quarantine, std::chrono::years{100});  // or the clock would overflow
  quarantine_ends_ = quarantine > Millis{0} ? std::optional(now_ + quarantine) : std::nullopt;
  for (const HeldPtr& call : waiters_)
    if (changes && call->request.patient) set_deadline(*call);
  if (std::exchange(hangs_, hangs) && !hangs) resume();
}

Error Model::outage(const Held& call) const {
  Error error = error_of(cut_off_.value());
  if (quarantine_ends_) error.time_left = std::chrono::ceil<Millis>(*quarantine_ends_ - now_);
  return call.blame(0, std::move(error));
}

std::shared_ptr<SimulatedLease> Model::prepare(ManagerId id, const core::LockRequest& request,
                                               std::function<void(Error)> on_lost) {
  return std::make_shared<Held>(id, request, std::move(on_lost));
}

std::optional<Error> Model::acquire(SimulatedLease& prepared) {
  Lock lock = enter();
  auto& call = static_cast<Held&>(prepared);
  if (managers_[call.manager].closed) return error_of(ErrorCode::closed);
  start(call);
  wait(
      lock, [&] { return call.answered; }, &call);
  return std::move(call.error);
}

bool Model::acquire_async(SimulatedLease& prepared, AcquireCallback done) {
  Lock lock = enter();
  auto& call = static_cast<Held&>(prepared);
  Manager& manager = managers_[call.manager];
  if (manager.closed) return false;
  start_thread(manager);
  call.done = std::move(done);
  start(call);
  await_callbacks(lock);
  return true;
}

void Model::cancel(SimulatedLease& prepared) {
  Lock lock = enter();
  auto& call = static_cast<Held&>(prepared);
  call.cancelled = true;
  if (std::ranges::count(waiters_, call.shared_from_this()) == 0) return;
  answer(call, error_of(ErrorCode::cancelled));
  serve();
  await_callbacks(lock);
}

// Answers the call, or makes it wait.
void Model::start(Held& call) {
  const AcquireOptions& options = call.request.options;
  const bool once = !call.waits_for_holders();
  if (call.cancelled) return answer(call, error_of(ErrorCode::cancelled));
  auto& silent_since = managers_[call.manager].silent_since;
  if (hangs_ && !silent_since && !is_held_locally(call)) silent_since = now_;
  if (hangs_ && once) return start_on_hung_nodes(call);
  if (cut_off_ && (once || (*cut_off_ == ErrorCode::denied && !call.request.retries)))
    return answer(call, outage(call));
  if (call.request.adopted) return answer(call, adopt(call));
  if (!cut_off_ && !busy_lock(call) && !must_wait(call)) return answer(call, grant(call));
  if (once) return answer(call, refusal(call, options.want_time_left));
  if (call.request.all.empty() && count_waiters(call.name()) >= managers_[call.manager].max_waiters)
    return answer(call, core::error(ErrorCode::overloaded,
                                    "too many callers are waiting for this lock (max_waiters_per_name)"));
  set_deadline(call);
  waiters_.push_back(call.shared_from_this());
  changed_.notify_all();
}

// For a try or an adoption.
void Model::start_on_hung_nodes(Held& call) {
  const AcquireOptions& options = call.request.options;
  const Micros timeout =
      call.request.adopted ? core::wait_basis(core::ttl_of(options)) / 2 : core::try_timeout(options);
  if (is_held_locally(call)) return answer(call, refusal(call, false));
  if (now_ - *managers_[call.manager].silent_since >= timeout) return answer(call, outage(call));
  call.deadline = {instant(), timeout};
  waiters_.push_back(call.shared_from_this());
  changed_.notify_all();
}

// Blocks the holder of `lease` until the nodes stop hanging, but at most for `timeout`.
void Model::stall(const Held& lease, Micros timeout, Lock& lock) {
  if (!hangs_ || timeout <= Micros{0}) return;
  const auto call = std::make_shared<Held>(lease.manager, core::LockRequest{lease.request.name}, nullptr);
  call->is_stall = true;
  call->deadline = {instant(), timeout};
  waiters_.push_back(call);
  changed_.notify_all();
  wait(
      lock, [&] { return call->answered; }, call.get());
}

// The nodes no longer hang, and execute what they have received.
void Model::resume() {
  for (Manager& manager : managers_) manager.silent_since.reset();
  for (const HeldPtr& lease : std::exchange(late_releases_, {})) remove_keys(*lease);
  std::vector<HeldPtr> stalled;
  std::erase_if(waiters_, [&](const HeldPtr& call) {
    if (call->is_stall || !call->waits_for_holders()) stalled.push_back(call);
    return !stalled.empty() && stalled.back() == call;
  });
  serve();
  for (const HeldPtr& call : stalled) call->is_stall ? answer(*call, std::nullopt) : start(*call);
}

// A patient call has a deadline only during an outage. Otherwise its wait would be an endless series of
// events.
void Model::set_deadline(Held& call) const {
  const auto wait = call.request.options.wait;
  call.deadline = {};
  if (wait && (cut_off_ || !call.request.patient)) call.deadline = {instant(), *wait, call.request.patient};
}

void Model::expire(Held& call) {
  const bool nodes_fail = cut_off_ && !(hangs_ && is_held_locally(call));
  const bool awaits_quarantine = quarantine_ends_ && call.deadline.has_default_timeout();
  if (!call.deadline.ends_call(nodes_fail && !awaits_quarantine, instant())) return;
  answer(call, nodes_fail ? outage(call) : refusal(call, true));
}

// A client knows without the nodes that one of its own callers has the lock.
bool Model::is_held_locally(const Held& call) const {
  const auto blocks = [&](const HeldPtr& lease) {
    return lease->manager == call.manager && lease->share == core::Share::whole && lease->wants(call.name());
  };
  return !call.is_stall && !call.request.adopted && std::ranges::any_of(held_, blocks);
}

// The locks must be free. They stay free if the lease would have less validity than the caller asked for.
std::optional<Error> Model::grant(Held& call) {
  call.share = free_share(call.name(), call.request.sharing).value_or(core::Share::whole);
  call.tokens.resize(call.request.names().size());
  for (Token& token : call.tokens) token = {0x7e57, ++tokens_};
  if (call.request.options.fencing) call.fencing_token = tokens_;
  if (begin_lease(call)) return std::nullopt;
  erase_keys(call);
  return error_of(ErrorCode::too_slow);
}

std::optional<Error> Model::adopt(Held& call) {
  call.tokens = {call.request.adopted->token};
  call.fencing_token = call.request.adopted->fencing;
  const Key* key = find_key(call, 0);
  if (key == nullptr || adopted_.contains(key->owner)) return error_of(ErrorCode::lost);
  call.share = key->share;
  if (!begin_lease(call)) return error_of(ErrorCode::too_slow);
  adopted_.insert(call.tokens.front());
  return std::nullopt;
}

void Model::answer(Held& call, std::optional<Error> error) {
  call.answered = true;
  if (call.done) {
    enqueue(managers_[call.manager],
            [done = std::exchange(call.done, nullptr), error = std::move(error)] { done(error); });
  } else {
    call.error = std::move(error);
  }
  std::erase(waiters_, call.shared_from_this());
  changed_.notify_all();
}

// Grants free locks to waiting calls, the oldest call first. A call that waits for one lock keeps later calls
// from getting it. A call for several locks does not: while it lacks one of them, others may use the rest.
void Model::serve() {
  if (cut_off_) return;
  std::set<std::string> blocked;
  for (auto next = waiters_.begin(); next != waiters_.end();) {
    const HeldPtr call = *next++;
    if (!blocked.contains(call->name()) && !busy_lock(*call)) {
      answer(*call, grant(*call));
    } else if (call->request.names().size() == 1) {
      blocked.insert(call->name());
    }
  }
}

}  // namespace redlock::testing::detail
