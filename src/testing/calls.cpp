// The calls that acquire or adopt locks on the simulated nodes, from their start to their answer.
#include <algorithm>
#include <set>
#include <utility>

#include "testing/testing.h"

namespace redlock::testing::detail {

bool Held::wants(const std::string& lock) const {
  return std::ranges::any_of(request.names(), [&](const LockName& one) { return one.str() == lock; });
}

std::size_t Model::waiting(const std::string& name) const {
  const Lock lock = enter();
  return count_waiters(name);
}

std::size_t Model::count_waiters(const std::string& name) const {
  return static_cast<std::size_t>(
      std::ranges::count_if(waiters_, [&](const HeldPtr& waiter) { return waiter->wants(name); }));
}

void Model::cut_off(std::optional<ErrorCode> why) {
  Lock lock = enter();
  const bool changes = cut_off_.has_value() != why.has_value();
  cut_off_ = why;
  for (const HeldPtr& call : waiters_)
    if (changes && call->request.patient) set_deadline(*call);
  serve();
  await_callbacks(lock);
}

std::shared_ptr<SimulatedLease> Model::prepare(ManagerId id, const core::LockRequest& request,
                                               std::function<void()> on_lost) {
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
  const bool once = options.wait == Millis{0} || call.request.adopted;
  if (call.cancelled) return answer(call, error_of(ErrorCode::cancelled));
  if (cut_off_ && (once || *cut_off_ == ErrorCode::denied)) return answer(call, error_of(*cut_off_));
  if (call.request.adopted) return answer(call, adopt(call));
  if (!cut_off_ && is_free(call) && !must_wait(call)) return answer(call, grant(call));
  if (once) return answer(call, refusal(call, options.want_time_left));
  if (count_waiters(call.name()) >= managers_[call.manager].max_waiters)
    return answer(call, error_of(ErrorCode::overloaded));
  set_deadline(call);
  waiters_.push_back(call.shared_from_this());
  changed_.notify_all();
}

// A patient call has a deadline only during an outage. As with real nodes, it uses its `wait` twice.
void Model::set_deadline(Held& call) const {
  const auto wait = call.request.options.wait;
  call.give_up_at.reset();
  if (wait && !call.request.patient) call.give_up_at = now_ + *wait;
  if (wait && call.request.patient && cut_off_) call.give_up_at = now_ + 2 * *wait;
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
  if (key == nullptr) return error_of(ErrorCode::lost);
  call.share = key->share;
  if (!begin_lease(call)) return error_of(ErrorCode::too_slow);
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
    if (!blocked.contains(call->name()) && is_free(*call)) {
      answer(*call, grant(*call));
    } else if (call->request.names().size() == 1) {
      blocked.insert(call->name());
    }
  }
}

}  // namespace redlock::testing::detail
